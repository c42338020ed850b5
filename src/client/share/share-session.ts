import { assert } from '../../base/assert.ts'
import { ConnectionError } from '../../base/errors.ts'
import type { BrokerId, Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import type { Uuid } from '../../base/uuid.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import {
  shareFetchApi,
  type PartitionData,
  type ShareFetchResponse,
} from '../../wire/messages/78-share-fetch.ts'
import {
  shareAcknowledgeApi,
  type ShareAcknowledgeResponse,
} from '../../wire/messages/79-share-acknowledge.ts'
import type { Cluster } from '../network/cluster.ts'
import { KafkaError } from '../kafka-error.ts'
import {
  ShareAcknowledgements,
  type AcknowledgeType,
  type AcknowledgementBatch,
  type SharedPartition,
} from './share-acknowledgements.ts'
import { acquiredRecords, type ShareRecord } from './share-records.ts'

const NEW_EPOCH = 0
const FINAL_EPOCH = -1
const EPOCH_MAX = 2_147_483_647

export interface ShareFetchSettings {
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxWaitMs: number
  readonly maxRecords: number
  /** Whether `maxRecords` is a hard limit or may be exceeded to complete a batch (KIP-1206). */
  readonly isStrict: boolean
  readonly checksCrcs: boolean
}

export interface AcknowledgementOutcome extends TopicPartition {
  readonly offsets: readonly Offset[]
  /** Null on success. After an error, the records may be delivered again. */
  readonly error: Error | null
}

export interface ShareSessionOptions {
  readonly cluster: Cluster
  readonly nodeId: BrokerId
  readonly groupId: string
  readonly memberId: string
  readonly settings: ShareFetchSettings
  readonly onAcknowledged: (outcome: AcknowledgementOutcome) => void
  readonly onPartitionError: (partition: SharedPartition, result: PartitionData) => void
  /** Called when fetched records cannot be decoded. */
  readonly onCorruptRecords: (failure: Error) => void
}

/**
 * A share session with one leader (KIP-932), with one request in flight at a time. If the session
 * is lost, the leader releases its records and they can no longer be acknowledged.
 */
export class ShareSession {
  readonly #options: ShareSessionOptions
  #epoch = NEW_EPOCH
  #incarnation = 0
  /** The partitions in the broker's session, keyed by topic ID and partition. */
  #sessionPartitions = new Map<string, SharedPartition>()
  #pending = new ShareAcknowledgements()
  #isBusy = false
  #records: ShareRecord[] = []

  constructor(options: ShareSessionOptions) {
    this.#options = options
  }

  get isBusy(): boolean {
    return this.#isBusy
  }

  /** Whether the session is not yet open, and so holds no records. */
  get isNew(): boolean {
    return this.#epoch === NEW_EPOCH
  }

  /** Incremented on every reset. Records from an earlier incarnation are no longer held. */
  get incarnation(): number {
    return this.#incarnation
  }

  get hasAcknowledgements(): boolean {
    return !this.#pending.isEmpty
  }

  get hasRenewal(): boolean {
    return this.#pending.hasRenewal
  }

  get hasRecords(): boolean {
    return this.#records.length > 0
  }

  take(limit: number): readonly ShareRecord[] {
    return this.#records.splice(0, limit)
  }

  /** Queues an acknowledgement for the next request. */
  add(partition: SharedPartition, type: AcknowledgeType, offset: Offset): void {
    this.#pending.add(partition, type, offset)
  }

  /** Sends a ShareFetch for these partitions, including the pending acknowledgements. */
  fetch(targets: readonly SharedPartition[], done: (error: Error | null) => void): void {
    const { cluster, nodeId, groupId, memberId, settings } = this.#options
    const sent = this.#begin()
    const shareSessionEpoch = this.#epoch
    const next = new Map(targets.map((each) => [keyOf(each), each]))
    const isForgotten = (each: SharedPartition): boolean => !next.has(keyOf(each))
    const added = targets.filter((each) => !this.#sessionPartitions.has(keyOf(each)))
    const forgotten = [...this.#sessionPartitions.values(), ...sent.partitions].filter(isForgotten)
    const topics = byTopicId(unique([...added, ...sent.partitions])).map(
      ({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map((each) => acknowledgedPartition(each, sent)),
      }),
    )
    const forgottenTopicsData = byTopicId(unique(forgotten)).map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => partition),
    }))
    const { maxWaitMs, minBytes, maxBytes, maxRecords, isStrict } = settings
    const body = (version: number) => ({
      ...{ groupId, memberId, shareSessionEpoch, maxWaitMs, minBytes, maxBytes, maxRecords },
      ...{ batchSize: maxRecords, topics, forgottenTopicsData },
      ...(version >= 2 ? { shareAcquireMode: isStrict ? 1 : 0 } : {}),
    })
    const timeoutMs = Math.max(cluster.requestTimeoutMs, maxWaitMs + 1000)
    const call = { api: shareFetchApi, timeoutMs, body }
    cluster.request(nodeId, 'fetch', call, (error, response) => {
      this.#isBusy = false
      const failure = this.#errorOf(error, response)
      if (failure !== null || response === null) this.#onSessionLost(sent, failure)
      else {
        this.#sessionPartitions = next
        this.#advanceEpoch()
        this.#onResponse(response, sent)
      }
      done(failure)
    })
  }

  /** Sends the pending acknowledgements. `isLast` also closes the session. */
  acknowledge(isLast: boolean, done: (error: Error | null) => void): void {
    assert(!this.isNew, 'acknowledgements require an open share session')
    const { cluster, nodeId, groupId, memberId } = this.#options
    const sent = this.#begin()
    const shareSessionEpoch = isLast ? FINAL_EPOCH : this.#epoch
    const isRenewAck = sent.hasRenewal
    const topics = byTopicId(sent.partitions).map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map((each) => acknowledgedPartition(each, sent)),
    }))
    const call = {
      api: shareAcknowledgeApi,
      limits: isRenewAck ? { min: 2 } : {},
      body: (version: number) => ({
        ...{ groupId, memberId, shareSessionEpoch, topics },
        ...(version >= 2 ? { isRenewAck } : {}),
      }),
    }
    cluster.request(nodeId, 'fetch', call, (error, response) => {
      this.#isBusy = false
      const failure = this.#errorOf(error, response)
      if (failure !== null || response === null) this.#onSessionLost(sent, failure)
      else {
        this.#advanceEpoch()
        const results = response.responses.flatMap(({ topicId, partitions }) =>
          partitions.map((each) => ({ topicId, partition: each.partitionIndex, ...each })),
        )
        this.#reportOutcomes(sent, results)
      }
      if (isLast) this.#reset()
      done(failure)
    })
  }

  #begin(): ShareAcknowledgements {
    assert(!this.#isBusy, 'a share session allows one request in flight')
    this.#isBusy = true
    const sent = this.#pending
    this.#pending = new ShareAcknowledgements()
    return sent
  }

  #errorOf(
    error: Error | null,
    response: ShareFetchResponse | ShareAcknowledgeResponse | null,
  ): Error | null {
    if (error !== null) return error
    if (response === null) return new ConnectionError('no response was received')
    const { errorCode, errorMessage } = response
    return errorCode === ErrorCode.NONE ? null : new KafkaError(errorCode, errorMessage)
  }

  #advanceEpoch(): void {
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
  }

  #reset(): void {
    this.#epoch = NEW_EPOCH
    this.#incarnation += 1
    this.#sessionPartitions = new Map()
    this.#records = []
  }

  /** Fails all acknowledgements, because the leader releases the records of a lost session. */
  #onSessionLost(sent: ShareAcknowledgements, error: Error | null): void {
    const unsent = this.#pending
    this.#pending = new ShareAcknowledgements()
    this.#reset()
    this.#failAll(sent, error)
    this.#failAll(unsent, sessionLostError())
  }

  #failAll(acknowledgements: ShareAcknowledgements, error: Error | null): void {
    for (const { topic, partition } of acknowledgements.partitions) {
      const offsets = acknowledgements.offsetsOf({ topic, partition })
      if (offsets.length === 0) continue
      this.#options.onAcknowledged({ topic, partition, offsets, error })
    }
  }

  #onResponse(response: ShareFetchResponse, sent: ShareAcknowledgements): void {
    const results = response.responses.flatMap(({ topicId, partitions }) =>
      partitions.map((result) => ({ topicId, partition: result.partitionIndex, result })),
    )
    this.#reportOutcomes(
      sent,
      results.map(({ topicId, partition, result }) => ({
        topicId,
        partition,
        errorCode: result.acknowledgeErrorCode,
        errorMessage: result.acknowledgeErrorMessage,
      })),
    )
    const { settings, onPartitionError, onCorruptRecords } = this.#options
    const known = [...this.#sessionPartitions.values()]
    for (const { topicId, partition, result } of results) {
      const shared = known.find((each) => each.topicId === topicId && each.partition === partition)
      if (shared === undefined) continue
      if (result.errorCode !== ErrorCode.NONE) {
        onPartitionError(shared, result)
        continue
      }
      const acquired = acquiredRecords(shared, result, settings.checksCrcs, this.#pending)
      this.#records.push(...acquired.records)
      if (acquired.problem !== null) onCorruptRecords(acquired.problem)
    }
  }

  #reportOutcomes(
    sent: ShareAcknowledgements,
    results: readonly {
      readonly topicId: Uuid
      readonly partition: number
      readonly errorCode: number
      readonly errorMessage: string | null
    }[],
  ): void {
    for (const { topic, topicId, partition } of sent.partitions) {
      const offsets = sent.offsetsOf({ topic, partition })
      if (offsets.length === 0) continue
      const result = results.find(
        (each) => each.topicId === topicId && each.partition === partition,
      )
      const code = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
      const error = code === ErrorCode.NONE ? null : new KafkaError(code, result?.errorMessage)
      this.#options.onAcknowledged({ topic, partition, offsets, error })
    }
  }
}

/** The error for an acknowledgement whose session was lost. */
export function sessionLostError(): KafkaError {
  return new KafkaError(ErrorCode.SHARE_SESSION_NOT_FOUND)
}

function keyOf({ topicId, partition }: SharedPartition): string {
  return topicPartitionKey(topicId, partition)
}

function unique(partitions: readonly SharedPartition[]): readonly SharedPartition[] {
  return [...new Map(partitions.map((each) => [keyOf(each), each])).values()]
}

function acknowledgedPartition(
  partition: SharedPartition,
  sent: ShareAcknowledgements,
): { partitionIndex: number; acknowledgementBatches: AcknowledgementBatch[] } {
  return {
    partitionIndex: partition.partition,
    acknowledgementBatches: sent.batchesOf(partition),
  }
}

function byTopicId(
  partitions: readonly SharedPartition[],
): { topicId: Uuid; partitions: readonly SharedPartition[] }[] {
  const topics = Map.groupBy(partitions, ({ topicId }) => topicId)
  return [...topics].map(([topicId, shared]) => ({ topicId, partitions: shared }))
}
