// A worker runs on this machine, but the paths in a script's connector are those of its container.
import type { HostPath } from '../../../../fixture/compose/init/program.ts'
import { isObject } from '../../../../src/base/is-object.ts'
import { unsupported } from '../outcome.ts'

const PATH_SETTING =
  /(^|\.)(file|schema\.filename|file\.filename|ssl\.(key|trust)store(\.location)?|ssl(cert|key|rootcert))$/
const PROVIDER_PATH = /(?<=\$\{[^:}]{1,100}:)[^:}]+(?=:[^}]*\})/g
const SQLITE_URL = /^\s*jdbc:sqlite:(?:file:)?([^:?][^?]*)(.*)$/is

/** Replaces the paths in the body of a request to Connect. Any other body stays as it is. */
export function withWorkerPaths(
  body: Buffer,
  hostPath: HostPath,
  warn: (message: string) => void,
): Buffer {
  const request = parseRequest(body)
  const config = isObject(request) && isObject(request['config']) ? request['config'] : request
  if (!isObject(config)) return body

  // A request that names no class may change a sink.
  const isSource = /Source/i.test(String(config['connector.class']))
  const locate = (setting: string, path: string, isWritten: boolean): string => {
    if (path.includes('${')) throw unsupported(`a config provider in the path of ${setting}`)
    if (!isWritten) return hostPath(path.trim(), 'read')

    const own = hostPath(path.trim(), 'write')
    warn(`the connector's file ${path} is the temporary file ${own}`)
    return own
  }
  const translate = (name: string, value: string): string => {
    const [, database, query = ''] = SQLITE_URL.exec(value) ?? []
    if (database !== undefined) return `jdbc:sqlite:${locate(name, database, !isSource)}${query}`
    if (!PATH_SETTING.test(name) || value.trim() === '')
      return value.replaceAll(PROVIDER_PATH, (path) => hostPath(path, 'read'))

    const isWritten = name === 'file' ? !isSource : /(\.file|file\.filename)$/.test(name)
    return locate(name, value, isWritten)
  }

  const before = JSON.stringify(request)
  for (const settings of new Set([request, config].filter(isObject))) {
    for (const [name, value] of Object.entries(settings)) {
      if (typeof value === 'string') Object.assign(settings, { [name]: translate(name, value) })
    }
  }
  const after = JSON.stringify(request)
  return after === before ? body : Buffer.from(after)
}

/** Numbers become their text, as in a connector's config, so that a long keeps all of its digits. */
function parseRequest(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString().trim(), (_, value: unknown, context?: { source: string }) =>
      typeof value === 'number' ? context?.source : value,
    )
  } catch {
    return null
  }
}
