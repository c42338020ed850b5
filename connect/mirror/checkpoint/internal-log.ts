import { ConnectError } from '../../api/errors.ts'
import { WireError } from '../../../src/base/errors.ts'
import type { ConsumerRecord } from '../../../src/client/index.ts'
import { KafkaTopicLog } from '../../../src/client/topic-log/topic-log.ts'
import type { ClusterClients } from '../cluster-clients.ts'

/**
 * Reads one of MirrorMaker's internal topics to its end, and keeps following it. `apply` may throw
 * `WireError` to skip a record. Rejects if reading is denied, or stalls for `admin.timeout.ms`.
 */
export async function openInternalLog(
  cluster: ClusterClients,
  topic: string,
  apply: (record: ConsumerRecord) => void,
): Promise<KafkaTopicLog> {
  const { warn } = cluster
  const failed = Promise.withResolvers<never>()
  let isOpen = false
  // A group is of no use here, and would need its own ACL.
  const { 'group.id': _group, ...consumer } = cluster.settings('consumer', `${topic}-consumer`)
  const log = new KafkaTopicLog({
    topic,
    ports: cluster.ports,
    admin: cluster.admin,
    consumer: {
      'default.api.timeout.ms': String(cluster.timeoutMs),
      ...consumer,
      'auto.offset.reset': 'earliest',
    },
    producer: null,
    Failure: ConnectError,
    onProblem: (message, error) => {
      if (isOpen) warn(`On ${cluster.name}: ${message}`)
      else failed.reject(error)
    },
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
  try {
    await cluster.call(`read topic "${topic}"`, () => Promise.race([log.start(), failed.promise]))
  } catch (error) {
    void log.stop()
    throw error
  }
  isOpen = true
  return log
}
