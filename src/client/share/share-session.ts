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

/** The result of the acknowledgements for one partition. */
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
  readonly onPartitionError: (partition: SharedPartition, answer: PartitionData) => void
  /** Called when fetched records cannot be decoded. */
  readonly onUnreadable: (problem: Error) => void
}

/**
 * A share session with one leader (KIP-932), with one request in flight at a time. If the session
 * is lost, the leader releases its records and they can no longer be acknowledged.
 */
export class ShareSession {
  readonly #options: ShareSessionOptions
  #epoch = NEW_EPOCH
  #life = 0
  /** The partitions in the broker's session, keyed by topic ID and partition. */
  #told = new Map<string, SharedPartition>()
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
  get life(): number {
    return this.#life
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
  fetch(wanted: readonly SharedPartition[], done: (error: Error | null) => void): void {
    const { cluster, nodeId, groupId, memberId, settings } = this.#options
    const sent = this.#begin()
    const shareSessionEpoch = this.#epoch
    const next = new Map(wanted.map((each) => [keyOf(each), each]))
    const isForgotten = (each: SharedPartition): boolean => !next.has(keyOf(each))
    const added = wanted.filter((each) => !this.#told.has(keyOf(each)))
    const forgotten = [...this.#told.values(), ...sent.partitions].filter(isForgotten)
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
      const problem = this.#problemOf(error, response)
      if (problem !== null || response === null) this.#onBroken(sent, problem)
      else {
        this.#told = next
        this.#step()
        this.#onAnswer(response, sent)
      }
      done(problem)
    })
  }

  /** Sends the pending acknowledgements. `isLast` also closes the session. */
  acknowledge(isLast: boolean, done: (error: Error | null) => void): void {
    assert(!this.isNew, 'records come from a session')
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
      timeoutMs: cluster.requestTimeoutMs,
      limits: isRenewAck ? { min: 2 } : {},
      body: (version: number) => ({
        ...{ groupId, memberId, shareSessionEpoch, topics },
        ...(version >= 2 ? { isRenewAck } : {}),
      }),
    }
    cluster.request(nodeId, 'fetch', call, (error, response) => {
      this.#isBusy = false
      const problem = this.#problemOf(error, response)
      if (problem !== null || response === null) this.#onBroken(sent, problem)
      else {
        this.#step()
        const answers = response.responses.flatMap(({ topicId, partitions }) =>
          partitions.map((each) => ({ topicId, partition: each.partitionIndex, ...each })),
        )
        this.#tellOutcomes(sent, answers)
      }
      if (isLast) this.#reset()
      done(problem)
    })
  }

  #begin(): ShareAcknowledgements {
    assert(!this.#isBusy, 'a session has one request at a time')
    this.#isBusy = true
    const sent = this.#pending
    this.#pending = new ShareAcknowledgements()
    return sent
  }

  #problemOf(
    error: Error | null,
    response: ShareFetchResponse | ShareAcknowledgeResponse | null,
  ): Error | null {
    if (error !== null) return error
    if (response === null) return new ConnectionError('no answer')
    const { errorCode, errorMessage } = response
    return errorCode === ErrorCode.NONE ? null : new KafkaError(errorCode, errorMessage)
  }

  #step(): void {
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
  }

  #reset(): void {
    this.#epoch = NEW_EPOCH
    this.#life += 1
    this.#told = new Map()
    this.#records = []
  }

  /** Fails all acknowledgements, because the leader releases the records of a lost session. */
  #onBroken(sent: ShareAcknowledgements, error: Error | null): void {
    const unsent = this.#pending
    this.#pending = new ShareAcknowledgements()
    this.#reset()
    this.#tellAll(sent, error)
    this.#tellAll(unsent, sessionIsOver())
  }

  #tellAll(acknowledgements: ShareAcknowledgements, error: Error | null): void {
    for (const { topic, partition } of acknowledgements.partitions) {
      const offsets = acknowledgements.offsetsOf({ topic, partition })
      if (offsets.length === 0) continue
      this.#options.onAcknowledged({ topic, partition, offsets, error })
    }
  }

  #onAnswer(response: ShareFetchResponse, sent: ShareAcknowledgements): void {
    const answers = response.responses.flatMap(({ topicId, partitions }) =>
      partitions.map((answer) => ({ topicId, partition: answer.partitionIndex, answer })),
    )
    this.#tellOutcomes(
      sent,
      answers.map(({ topicId, partition, answer }) => ({
        topicId,
        partition,
        errorCode: answer.acknowledgeErrorCode,
        errorMessage: answer.acknowledgeErrorMessage,
      })),
    )
    const { settings, onPartitionError, onUnreadable } = this.#options
    const known = [...this.#told.values()]
    for (const { topicId, partition, answer } of answers) {
      const of = known.find((each) => each.topicId === topicId && each.partition === partition)
      if (of === undefined) continue
      if (answer.errorCode !== ErrorCode.NONE) {
        onPartitionError(of, answer)
        continue
      }
      const acquired = acquiredRecords(of, answer, settings.checksCrcs, this.#pending)
      this.#records.push(...acquired.records)
      if (acquired.problem !== null) onUnreadable(acquired.problem)
    }
  }

  #tellOutcomes(
    sent: ShareAcknowledgements,
    answers: readonly {
      readonly topicId: Uuid
      readonly partition: number
      readonly errorCode: number
      readonly errorMessage: string | null
    }[],
  ): void {
    for (const { topic, topicId, partition } of sent.partitions) {
      const offsets = sent.offsetsOf({ topic, partition })
      if (offsets.length === 0) continue
      const answer = answers.find(
        (each) => each.topicId === topicId && each.partition === partition,
      )
      const code = answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
      const error = code === ErrorCode.NONE ? null : new KafkaError(code, answer?.errorMessage)
      this.#options.onAcknowledged({ topic, partition, offsets, error })
    }
  }
}

/** The error for an acknowledgement whose session was lost. */
export function sessionIsOver(): KafkaError {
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
  return [...topics].map(([topicId, of]) => ({ topicId, partitions: of }))
}
