// Versions: 1-2.
// Behaviour: moves replicas to another log directory of this broker. A replica that does not exist
//   yet will be created in that directory (KIP-113).
// Added: v2 flexible.
// Not done: nothing.
import { alterReplicaLogDirsApi } from '../../src/wire/messages/34-alter-replica-log-dirs.ts'
import { logDirPathOf } from '../config/log-paths.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

export const alterReplicaLogDirsHandler: HandlerOf<typeof alterReplicaLogDirsApi> = {
  api: alterReplicaLogDirsApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: onCluster('ALTER'),
  handle({ services }, request, respond) {
    const errors = new Map<string, Map<number, number>>()
    for (const { path: directory, topics } of request.dirs) {
      const path = logDirPathOf(services.config, directory)
      for (const { name, partitions } of topics) {
        const ofTopic = errors.get(name) ?? new Map<number, number>()
        errors.set(name, ofTopic)
        for (const index of partitions) {
          ofTopic.set(index, services.replicas.alterLogDirectory(name, index, path))
        }
      }
    }
    respond({
      // Kafka omits topics without partitions from the response.
      results: [...errors]
        .filter(([, ofTopic]) => ofTopic.size > 0)
        .map(([topicName, ofTopic]) => ({
          topicName,
          partitions: [...ofTopic].map(([partitionIndex, errorCode]) => ({
            partitionIndex,
            errorCode,
          })),
        })),
    })
  },
}
