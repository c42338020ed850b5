// Versions: 0.
// Behaviour: returns a partition's active producers and the start offsets of their open
//   transactions. Both leaders and followers serve it (KIP-664).
// Added: nothing since v0.
// Not done: nothing.
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import { describeProducersApi } from '../../src/wire/messages/61-describe-producers.ts'
import { validateTopicName } from '../metadata/topic-name.ts'
import { describeProducersRule } from './authorization/topic-rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'

export const describeProducersHandler: HandlerOf<typeof describeProducersApi> = {
  api: describeProducersApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: describeProducersRule,
  handle(context, request, respond) {
    respond({
      topics: request.topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => describe(context, name, index)),
      })),
    })
  },
}

function describe({ services }: RequestContext, topic: string, partitionIndex: number) {
  const illegal = validateTopicName(topic)
  if (illegal !== null) {
    const errorCode = ErrorCode.INVALID_TOPIC_EXCEPTION
    return { partitionIndex, errorCode, errorMessage: illegal }
  }
  const partition = services.replicas.partition(topic, partitionIndex)
  if (!services.image().topicsByName.has(topic)) {
    const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    // Kafka includes a message for an unknown topic, but not for an unknown partition.
    return { partitionIndex, errorCode, errorMessage: errorMessage(errorCode) }
  }
  if (partition === null) {
    return { partitionIndex, errorCode: services.replicas.notHostedError(topic, partitionIndex) }
  }
  const activeProducers = partition.log.producerEntries().map((each) => ({
    producerId: each.producerId,
    producerEpoch: each.producerEpoch,
    lastSequence: each.lastSequence,
    lastTimestamp: each.lastTimestampMs,
    coordinatorEpoch: each.coordinatorEpoch,
    currentTxnStartOffset: each.currentTxnFirstOffset,
  }))
  return { partitionIndex, errorCode: ErrorCode.NONE, activeProducers }
}
