// Versions: 0 (not advertised: as in Kafka, a broker without a telemetry exporter leaves it out of
//   ApiVersions).
// Behaviour: returns the metrics, push interval and compression types of the client's matching
//   subscriptions (KIP-714).
// Added: nothing since v0.
// Not done: matching on client software name or version; a subscription that uses either matches no
//   client.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { getTelemetrySubscriptionsApi } from '../../src/wire/messages/71-get-telemetry-subscriptions.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

/** zstd, lz4, gzip and snappy, in the order in which Kafka prefers them. */
const COMPRESSION_TYPES = [4, 3, 1, 2]

export const getTelemetrySubscriptionsHandler: HandlerOf<typeof getTelemetrySubscriptionsApi> = {
  api: getTelemetrySubscriptionsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  isHidden: true,
  handle({ services, client, clientId }, request, respond) {
    const subscription = services.telemetry.subscribe(request.clientInstanceId, {
      clientId: clientId ?? '',
      ...client,
    })
    if (subscription === null) return respond({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED })
    respond({
      errorCode: ErrorCode.NONE,
      clientInstanceId: subscription.clientInstanceId,
      subscriptionId: subscription.subscriptionId,
      acceptedCompressionTypes: COMPRESSION_TYPES,
      pushIntervalMs: subscription.pushIntervalMs,
      telemetryMaxBytes: services.config.int('telemetry.max.bytes'),
      deltaTemporality: true,
      requestedMetrics: subscription.metrics,
    })
  },
}
