// Versions: 0-4.
// Behaviour: adds the group's `__consumer_offsets` partition to the producer's transaction.
// Added: v2 PRODUCER_FENCED instead of INVALID_PRODUCER_EPOCH; v3 flexible; v4
//   TRANSACTION_ABORTABLE, never sent.
// Not done: nothing.
import { addOffsetsToTxnApi } from '../../src/wire/messages/25-add-offsets-to-txn.ts'
import { coordinatorPartition } from '../../src/base/java-hash.ts'
import { OFFSETS_TOPIC } from '../metadata/topic-name.ts'
import { allOf, onGroup, onTransaction } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { fencedErrorFor } from './shared/transaction-errors.ts'

const FENCED_VERSION = 2

export const addOffsetsToTxnHandler: HandlerOf<typeof addOffsetsToTxnApi> = {
  api: addOffsetsToTxnApi,
  minVersion: 0,
  maxVersion: 4,
  listeners: ['broker'],
  authorization: allOf(onTransaction(), onGroup('READ')),
  handle(context, request, respond) {
    const { transactionalId, producerId, producerEpoch, groupId } = request
    const partitions = [{ topic: OFFSETS_TOPIC, partition: offsetsPartition(context, groupId) }]
    // Version 2 clients skip this request: the group coordinator adds the partition for them.
    context.services.transactions.addPartitions(
      { transactionalId, producerId, producerEpoch, partitions },
      0,
      (error) => {
        respond({ errorCode: fencedErrorFor(context.apiVersion, FENCED_VERSION, error) })
      },
    )
  },
}

/** Until the topic exists, this uses its configured partition count. */
function offsetsPartition({ services }: RequestContext, groupId: string): number {
  const partition = services.groups.partitionFor(groupId)
  if (partition >= 0) return partition
  return coordinatorPartition(groupId, services.config.int('offsets.topic.num.partitions'))
}
