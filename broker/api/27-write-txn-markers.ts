// Versions: 1-2.
// Behaviour: appends a commit or abort marker to each partition with acks=all. For
//   `__consumer_offsets`, the group coordinator writes it and commits or discards the pending
//   offsets.
// Added: v2 transaction version, which determines the marker's epoch check (KIP-1228).
// Not done: nothing.
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { endTxnMarkerRecord } from '../../src/wire/control-record.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  writeTxnMarkersApi,
  type WritableTxnMarker,
  type WriteTxnMarkersResponse,
} from '../../src/wire/messages/27-write-txn-markers.ts'
import { writeBatch } from '../../src/wire/record-batch.ts'
import type { Input } from '../../src/wire/schema.ts'
import { OFFSETS_TOPIC } from '../metadata/topic-name.ts'
import { gather } from '../coordinator/gather.ts'
import { writeTxnMarkersRule } from './authorization/transaction-rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'

/** Errors by `topic-partition`. */
type Results = Map<string, number>

export const writeTxnMarkersHandler: HandlerOf<typeof writeTxnMarkersApi> = {
  api: writeTxnMarkersApi,
  minVersion: 1,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: writeTxnMarkersRule,
  handle(context, request, respond) {
    const results: Results[] = request.markers.map(() => new Map())
    let pending = 1
    const completeOne = (): void => {
      pending -= 1
      if (pending === 0) respond({ markers: markerResults(request.markers, results) })
    }
    for (const [index, marker] of request.markers.entries()) {
      const own = results[index] ?? new Map()
      if (rejectInvalidMarker(context, marker, own)) continue
      pending += 2
      writeOffsetsMarkers(context, marker, own, completeOne)
      writeDataMarkers(context, marker, own, completeOne)
    }
    completeOne()
  },
}

/** Returns one result per producer ID. Markers without partitions get no result. */
function markerResults(
  markers: readonly WritableTxnMarker[],
  results: readonly Results[],
): NonNullable<Input<WriteTxnMarkersResponse>['markers']> {
  const producers = new Map<number, Map<string, Map<number, number>>>()
  for (const [index, { producerId, topics }] of markers.entries()) {
    for (const { name, partitionIndexes } of topics) {
      for (const partition of partitionIndexes) {
        const byTopic = producers.get(producerId) ?? new Map<string, Map<number, number>>()
        const byPartition = byTopic.get(name) ?? new Map<number, number>()
        producers.set(producerId, byTopic.set(name, byPartition))
        const error = results[index]?.get(topicPartitionKey(name, partition))
        byPartition.set(partition, error ?? ErrorCode.NONE)
      }
    }
  }
  return [...producers].map(([producerId, byTopic]) => ({
    producerId,
    topics: [...byTopic].map(([name, byPartition]) => ({
      name,
      partitions: [...byPartition].map(([partitionIndex, errorCode]) => ({
        partitionIndex,
        errorCode,
      })),
    })),
  }))
}

/** Rejects a marker with a negative ID, epoch or version, which would stay in the log forever. */
function rejectInvalidMarker(
  context: RequestContext,
  marker: WritableTxnMarker,
  results: Results,
): boolean {
  const { producerId, producerEpoch, transactionVersion } = marker
  if (Math.min(producerId, producerEpoch, transactionVersion) >= 0) return false
  for (const each of [...partitionsOf(marker, true), ...partitionsOf(marker, false)]) {
    if (!isHosted(context, each, results)) continue
    results.set(topicPartitionKey(each.topic, each.partition), ErrorCode.UNKNOWN_SERVER_ERROR)
  }
  return true
}

function partitionsOf({ topics }: WritableTxnMarker, isOffsets: boolean): TopicPartition[] {
  return topics
    .filter(({ name }) => (name === OFFSETS_TOPIC) === isOffsets)
    .flatMap(({ name, partitionIndexes }) =>
      partitionIndexes.map((partition) => ({ topic: name, partition })),
    )
}

/** Also records UNKNOWN_TOPIC_OR_PARTITION in `results` if the partition is not hosted here. */
function isHosted(
  { services }: RequestContext,
  { topic, partition }: TopicPartition,
  results: Results,
): boolean {
  if (services.replicas.partition(topic, partition) !== null) return true
  results.set(topicPartitionKey(topic, partition), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return false
}

function writeOffsetsMarkers(
  context: RequestContext,
  marker: WritableTxnMarker,
  results: Results,
  done: () => void,
): void {
  const hosted = partitionsOf(marker, true).filter((each) => isHosted(context, each, results))
  const put = gather<null>(hosted.length, done)
  for (const [index, { topic, partition }] of hosted.entries()) {
    context.services.groups.endTransaction(partition, endOf(marker), (error) => {
      results.set(topicPartitionKey(topic, partition), toLeaderError(error))
      put(index, null)
    })
  }
}

/** The transaction coordinator expects a leader error, and then retries with the new leader. */
function toLeaderError(error: ErrorCode): ErrorCode {
  switch (error) {
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.NOT_COORDINATOR:
      return ErrorCode.NOT_LEADER_OR_FOLLOWER
    default:
      return error
  }
}

function endOf(marker: WritableTxnMarker) {
  return {
    producerId: marker.producerId,
    producerEpoch: marker.producerEpoch,
    isCommit: marker.transactionResult,
    coordinatorEpoch: marker.coordinatorEpoch,
    transactionVersion: marker.transactionVersion,
  }
}

function writeDataMarkers(
  context: RequestContext,
  marker: WritableTxnMarker,
  results: Results,
  done: () => void,
): void {
  const hosted = partitionsOf(marker, false).filter((each) => isHosted(context, each, results))
  const { replicas, config, clock } = context.services
  const { producerId, producerEpoch, transactionResult, coordinatorEpoch } = marker
  replicas.append({
    requiredAcks: -1,
    timeoutMs: config.int('request.timeout.ms'),
    origin: 'coordinator',
    transactionVersion: marker.transactionVersion,
    entries: hosted.map(({ topic, partition }) => ({
      topic,
      topicId: ZERO_UUID,
      partition,
      records: writeBatch({
        records: [endTxnMarkerRecord(transactionResult, coordinatorEpoch)],
        timestampMs: clock.wallMs(),
        producerId,
        producerEpoch,
        isTransactional: true,
        isControl: true,
      }),
    })),
    respond: (appends) => {
      for (const { topic, partition, error } of appends) {
        results.set(topicPartitionKey(topic, partition), error)
      }
      done()
    },
  })
}
