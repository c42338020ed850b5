// Versions: 0 (controller listener).
// Behaviour: handles a request that a broker forwarded (KIP-590) as if its client had sent it to
//   this listener, and wraps the response. NOT_CONTROLLER is returned as the envelope's own error,
//   so that the broker retries with another controller.
// Added: nothing since v0.
// Not done: nothing.
import { WireError } from '../../src/base/errors.ts'
import { formatIpAddress } from '../../src/base/ip-address.ts'
import { ANONYMOUS } from '../../src/base/principal.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { envelopeApi } from '../../src/wire/messages/58-envelope.ts'
import { apiByKey } from '../../src/wire/messages/lookup.ts'
import { decodeRequestHeader, decodeResponse } from '../../src/wire/request.ts'
import { hasNotControllerError } from '../../src/wire/error-response.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { decodeClient } from './shared/forwarded-client.ts'

export const envelopeHandler: HandlerOf<typeof envelopeApi> = {
  api: envelopeApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  authorization: onCluster('CLUSTER_ACTION'),
  handle(context, request, respond) {
    const { services, listenerName, client } = context
    if (!services.controller.isActive) {
      respond({ errorCode: ErrorCode.NOT_CONTROLLER })
      return
    }
    if (services.authorizer !== null && formatIpAddress(request.clientHostAddress) === null) {
      return respond({ errorCode: ErrorCode.INVALID_REQUEST })
    }
    // Brokers of the first release sent no principal, which matters only to an authorizer.
    const forwarded = decodeClient(request)
    if (forwarded === null && services.authorizer !== null) {
      return respond({ errorCode: ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE })
    }
    const { principal = ANONYMOUS, host = client.host } = forwarded ?? {}
    const origin = { listenerName, principal, client: { host, port: client.port } }
    try {
      services.handleForwarded(request.requestData, origin, (responseData) => {
        const isStale =
          responseData === null || isFromNoController(request.requestData, responseData)
        respond(
          isStale
            ? { errorCode: ErrorCode.NOT_CONTROLLER }
            : { errorCode: ErrorCode.NONE, responseData },
        )
      })
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      respond({ errorCode: ErrorCode.INVALID_REQUEST })
    }
  },
}

function isFromNoController(request: Buffer, response: Buffer): boolean {
  const { apiKey, apiVersion } = decodeRequestHeader(request)
  const api = apiByKey(apiKey)
  return api !== undefined && hasNotControllerError(decodeResponse(api, apiVersion, response).body)
}
