import { RequestError } from '../../api/errors.ts'
import { parseLogLevel, type LoggerLevel } from '../../common/loggers.ts'
import { missingBody } from '../json-body.ts'
import { NO_CONTENT, ok, param, type RestRoute } from '../rest-route.ts'

/** Dynamic log levels (KIP-495, KIP-976). */
export const loggerRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/admin/loggers',
    handle: ({ herder }) => {
      const levels = [...herder.loggerLevels()].map(([name, level]) => [name, levelJson(level)])
      return ok(Object.fromEntries(levels))
    },
  },
  {
    method: 'GET',
    path: '/admin/loggers/:logger',
    handle: (request) => {
      const name = param(request, 'logger')
      const level = request.herder.loggerLevel(name)
      if (level === null) throw new RequestError(404, `Logger ${name} not found.`)
      return ok(levelJson(level))
    },
  },
  {
    method: 'PUT',
    path: '/admin/loggers/:logger',
    handle: async (request) => {
      const body = request.body.stringMap()
      if (body === null) throw missingBody('java.util.Map.get(Object)', 'levelMap')
      const level = body.level ?? null
      if (level === null) {
        throw new RequestError(400, "Desired 'level' parameter was not specified in request.")
      }
      if (level === '') throw new RequestError(500, 'Illegal null or empty Level name.')
      if (parseLogLevel(level) === undefined) {
        throw new RequestError(404, `invalid log level '${level}'.`)
      }
      // A missing or unknown scope means this worker.
      const isCluster = request.query.get('scope')?.toLowerCase() === 'cluster'
      const scope = isCluster ? 'cluster' : 'worker'
      const changed = await request.herder.setLoggerLevel(param(request, 'logger'), level, scope)
      return changed === null ? NO_CONTENT : ok(changed)
    },
  },
]

function levelJson({ level, modifiedMs }: LoggerLevel): object {
  return { level, last_modified: modifiedMs }
}
