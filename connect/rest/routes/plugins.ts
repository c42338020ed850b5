import { ConfigError } from '../../../src/base/errors.ts'
import { RequestError } from '../../api/errors.ts'
import { missingBody } from '../json-body.ts'
import { ok, param, type RestRoute } from '../rest-route.ts'

const SUFFIX = 'Connector'

export const pluginRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: '/connector-plugins',
    handle: ({ herder, query }) => {
      const plugins = herder.plugins()
      const isAll = query.has('connectorsOnly') && query.get('connectorsOnly') !== 'true'
      const wanted = isAll
        ? plugins
        : plugins.filter(({ type }) => type === 'sink' || type === 'source')
      return ok(wanted)
    },
  },
  {
    method: 'GET',
    path: '/connector-plugins/:plugin/config',
    handle: (request) => {
      const { herder, query } = request
      return ok(herder.pluginConfig(param(request, 'plugin'), query.get('version')))
    },
  },
  {
    method: 'PUT',
    path: '/connector-plugins/:plugin/config/validate',
    handle: async (request) => {
      const plugin = param(request, 'plugin')
      const properties = request.body.stringMap()
      if (properties === null) throw missingBody('java.util.Map.get(Object)', 'connectorConfig')
      const className = properties['connector.class'] ?? null
      if (className !== null && !shortName(className).endsWith(shortName(plugin))) {
        const text = `Included connector type ${className} does not match request type ${plugin}`
        throw new RequestError(400, text)
      }
      try {
        return ok(await request.herder.validate(properties))
      } catch (error) {
        throw wrapped(error)
      }
    },
  },
]

function shortName(name: string): string {
  return name.endsWith(SUFFIX) && name !== SUFFIX ? name.slice(0, -SUFFIX.length) : name
}

/** Only this endpoint turns Kafka's failures into a 500 that names the Java exception class. */
function wrapped(error: unknown): unknown {
  if (error instanceof RequestError && error.status !== 413) {
    const name = 'org.apache.kafka.connect.runtime.rest.errors.BadRequestException'
    return new RequestError(500, `${name}: ${error.message}`)
  }
  if (!(error instanceof ConfigError)) return error
  const name = 'org.apache.kafka.common.config.ConfigException'
  return new RequestError(500, `${name}: ${error.message}`)
}
