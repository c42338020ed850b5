// The log messages of the real servers that Testcontainers and similar tools wait for.
import type { Membership } from './service.ts'

export const CONNECT_READY_LINE = 'Kafka Connect started'
export const REGISTRY_READY_LINE = 'Server started, listening for requests...'

/** `origin` is the kind of cluster that the node's settings were written for, or null for KRaft. */
export function nodeReadyLines(
  nodeId: number | string,
  isBroker: boolean,
  origin: Membership['style'] | null,
): string[] {
  return [
    ...(isBroker
      ? [`[BrokerLifecycleManager id=${nodeId}] Transitioning from RECOVERY to RUNNING`]
      : []),
    `[KafkaRaftServer nodeId=${nodeId}] Kafka Server started`,
    ...(origin === 'zookeeper'
      ? [
          `[KafkaServer id=${nodeId}] started (kafka.server.KafkaServer)`,
          `[Controller id=${nodeId}] Ready to serve as the new controller`,
        ]
      : []),
    ...(origin === 'redpanda'
      ? ['Started Kafka API server', 'Successfully started Redpanda!']
      : []),
  ]
}
