// Versions: 0-2 (brokers forward it to the active controller).
// Behaviour: finalizes feature levels that every node supports. Since 4.0, either all updates in
//   a request apply or none does (KIP-584, KIP-778).
// Added: v1 upgrade type and validate-only; v2 removes the per-feature results.
// Not done: nothing.
import { updateFeaturesApi } from '../../src/wire/messages/57-update-features.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

/** Lets a request with a zero timeout succeed. */
const SHORTEST_TIMEOUT_MS = 1000

export const updateFeaturesHandler: HandlerOf<typeof updateFeaturesApi> = {
  api: updateFeaturesApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.updateFeatures(context.apiVersion, request, respond)
      return
    }
    forwardToController({
      api: updateFeaturesApi,
      context,
      request,
      // Kafka's controller ignores the timeout of this request.
      timeoutMs: Math.max(request.timeoutMs, SHORTEST_TIMEOUT_MS),
      respond,
      failure: (errorCode, errorMessage) => ({ errorCode, errorMessage }),
    })
  },
}
