import { ConnectError } from '../../connect/api/errors.ts'
import { WireError } from '../../src/base/errors.ts'
import type { ConsumerRecord } from '../../src/client/index.ts'
import { KafkaTopicLog } from '../../src/client/topic-log/topic-log.ts'
import type { ClusterClients } from '../cluster-clients.ts'

/** Follows one of MirrorMaker's internal topics. `apply` may throw `WireError` to skip a record. */
export function openInternalLog(
  cluster: ClusterClients,
  topic: string,
  warn: (message: string) => void,
  apply: (record: ConsumerRecord) => void,
): KafkaTopicLog {
  // A group is of no use here, and would need its own ACL.
  const { 'group.id': _group, ...consumer } = cluster.settings('consumer', `${topic}-consumer`)
  const log = new KafkaTopicLog({
    topic,
    ports: cluster.ports,
    admin: cluster.admin,
    consumer: { ...consumer, 'auto.offset.reset': 'earliest' },
    producer: null,
    Failure: ConnectError,
    onProblem: (message) => warn(`On ${cluster.name}: ${message}`),
    onRecord: (record) => {
      try {
        apply(record)
      } catch (error) {
        if (!(error instanceof WireError)) throw error
        warn(
          `Skipped the record at offset ${record.offset} of topic "${topic}" on ${cluster.name}: ${error.message}`,
        )
      }
    },
  })
  cluster.closeWith({ close: () => log.stop() })
  return log
}
