import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { Admin } from '../../../src/client/index.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'

/** The last version before transaction version 2, in which the broker adds the partition itself. */
const PRODUCE_VERSION = 11
const TIMEOUT_MS = 5000

/**
 * Creates a hanging transaction that no coordinator knows of, as a delayed Produce from an old
 * client can. The brokers need `transaction.partition.verification.enable=false`.
 */
export async function leaveTransactionOpen(
  admin: Admin,
  { topic, partition }: TopicPartition,
  producerId: number,
): Promise<void> {
  const [described] = await admin.topics.describe([topic])
  const leader = described?.partitions[partition]?.leader ?? -1
  const records = writeBatch({
    records: [{ key: null, value: Buffer.from('open') }],
    // Backdated, so that the transaction has a nonzero age even within the same millisecond.
    timestampMs: Date.now() - 1000,
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  })
  const { body } = await admin.request(
    produceApi,
    {
      transactionalId: 'lost',
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    },
    leader,
    { limits: { min: PRODUCE_VERSION, max: PRODUCE_VERSION } },
  )
  const errorCode = body.responses[0]?.partitionResponses[0]?.errorCode
  if (errorCode !== 0) throw new Error(`the open transaction was refused with error ${errorCode}`)
}
