import { RequestError } from '../../api/errors.ts'
import { connectorOffsets, missingBody } from '../json-body.ts'
import { ok, param, type RestRoute } from '../rest-route.ts'

const PATH = '/connectors/:connector/offsets'

/** Reads, alters and resets a connector's offsets (KIP-875). */
export const connectorOffsetRoutes: readonly RestRoute[] = [
  {
    method: 'GET',
    path: PATH,
    handle: async (request) => {
      const offsets = await request.herder.offsets(param(request, 'connector'))
      return ok({ offsets: offsets.map(({ partition, offset }) => ({ partition, offset })) })
    },
  },
  {
    method: 'PATCH',
    path: PATH,
    handle: async (request) => {
      const body = request.body.offsets()
      if (body === null) {
        const type = 'org.apache.kafka.connect.runtime.rest.entities.ConnectorOffsets'
        throw missingBody(`${type}.offsets()`, 'offsets')
      }
      const { offsets } = body
      if (offsets === null || offsets.length === 0) {
        const text = 'Partitions / offsets need to be provided for an alter offsets request'
        throw new RequestError(400, text)
      }
      const name = param(request, 'connector')
      return ok({ message: await request.herder.alterOffsets(name, connectorOffsets(offsets)) })
    },
  },
  {
    method: 'DELETE',
    path: PATH,
    handle: async (request) =>
      ok({ message: await request.herder.alterOffsets(param(request, 'connector'), null) }),
  },
]
