import type { RequestSignature } from '../../herder/herder.ts'
import { NO_CONTENT, param, type RestRequest, type RestRoute } from '../rest-route.ts'

/** Internal requests between workers, signed with the session key (KIP-507). */
export const internalRoutes: readonly RestRoute[] = [
  {
    method: 'POST',
    path: '/connectors/:connector/tasks',
    handle: async (request) => {
      const configs = request.body.taskConfigs()
      const name = param(request, 'connector')
      await request.herder.putTaskConfigs(name, configs, signatureOf(request))
      return NO_CONTENT
    },
  },
  {
    method: 'PUT',
    path: '/connectors/:connector/fence',
    handle: async (request) => {
      await request.herder.fenceZombies(param(request, 'connector'), signatureOf(request))
      return NO_CONTENT
    },
  },
]

function signatureOf(request: RestRequest): RequestSignature {
  return {
    algorithm: request.header('x-connect-request-signature-algorithm'),
    signature: request.header('x-connect-authorization'),
    body: request.rawBody,
  }
}
