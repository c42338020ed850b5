// Versions: 0 (not advertised: as in Kafka, a broker without a telemetry exporter leaves it out of
//   ApiVersions).
// Behaviour: accepts metrics for the client's current subscription and emits an event (KIP-714).
// Added: nothing since v0.
// Not done: decoding or exporting the metrics.
import { pushTelemetryApi } from '../../src/wire/messages/72-push-telemetry.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const pushTelemetryHandler: HandlerOf<typeof pushTelemetryApi> = {
  api: pushTelemetryApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  isHidden: true,
  handle({ services, client, clientId }, request, respond) {
    const { clientInstanceId, subscriptionId, terminating, compressionType, metrics } = request
    const push = {
      clientInstanceId,
      subscriptionId,
      isTerminating: terminating,
      compressionType,
      metrics,
    }
    const errorCode = services.telemetry.push(push, { clientId: clientId ?? '', ...client })
    respond({ errorCode })
  },
}
