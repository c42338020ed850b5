import { infoJson } from '../entities.ts'
import { missingBody } from '../json-body.ts'
import { connectorPath, ok, param, type RestRoute } from '../rest-route.ts'
import { withName } from './connectors.ts'

const PATH = '/connectors/:connector/config'

export const connectorConfigRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: PATH,
    handle: async (request) =>
      ok((await request.herder.info(param(request, 'connector'))).properties),
  },
  {
    method: 'PUT',
    path: PATH,
    handle: async (request) => {
      const name = param(request, 'connector')
      const properties = withName(name, request.body.stringMap())
      const { isCreated, info } = await request.herder.put(name, properties, {
        replaces: true,
        target: null,
      })
      if (!isCreated) return ok(infoJson(info))
      return { status: 201, body: infoJson(info), location: connectorPath(name) }
    },
  },
  {
    method: 'PATCH',
    path: PATH,
    handle: async (request) => {
      const name = param(request, 'connector')
      const changes = request.body.stringMap()
      if (changes === null) {
        // A 404 for an unknown connector takes precedence.
        await request.herder.info(name)
        throw missingBody('java.util.Map.forEach(java.util.function.BiConsumer)', 'patch')
      }
      return ok(infoJson(await request.herder.patch(name, changes)))
    },
  },
]
