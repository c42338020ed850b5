import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { sharePartitionKey } from '../../src/wire/share-state.ts'
import type { FetchInput, FetchPartitionResult } from '../replica/fetch/fetch-result.ts'
import { Purgatory } from '../replica/purgatory.ts'
import type { Acknowledgement, ShareProblem } from './acknowledgement.ts'
import type { DeadLetterWriter } from './dead-letter-writer.ts'
import type { SharePartitionId, StatePersister } from './persister.ts'
import {
  ShareFetch,
  type RequestedPartition,
  type FetchedPartition,
  type ShareFetchInput,
  type ShareFetchResult,
} from './share-fetch.ts'
import type { ShareGroupSettings } from './share-group-settings.ts'
import { problemOf, SharePartition, type ShareDone } from './share-partition.ts'

const MAX_WAITING_FETCHES = 100_000

export interface LedPartition {
  /** NONE if this broker is the leader. */
  readonly error: ErrorCode
  readonly leaderEpoch: LeaderEpoch
}

export interface SharePartitionsOptions {
  readonly clock: Clock
  readonly persister: StatePersister
  readonly deadLetters: DeadLetterWriter
  readonly settingsOf: (groupId: string) => ShareGroupSettings
  readonly leadership: (topic: string, partition: number) => LedPartition
  /** The start offset according to share.auto.offset.reset; null if it is not available yet. */
  readonly initialOffset: (requested: RequestedPartition, autoOffsetReset: string) => Offset | null
  readonly read: (input: FetchInput) => readonly FetchPartitionResult[]
}

interface Entry {
  readonly share: SharePartition
  readonly topic: string
  isLoading: boolean
}

/**
 * The share partitions that this broker leads, created on first fetch, and their delayed fetches.
 */
export class SharePartitions {
  readonly #options: SharePartitionsOptions
  readonly #entries = new Map<string, Entry>()
  readonly #purgatory: Purgatory

  constructor(options: SharePartitionsOptions) {
    this.#options = options
    const { clock } = options
    this.#purgatory = new Purgatory({
      clock: clock.steady,
      name: 'share-fetch.wait',
      limit: MAX_WAITING_FETCHES,
    })
  }

  all(): readonly SharePartition[] {
    return [...this.#entries.values()].map(({ share }) => share)
  }

  /** Responds when `minBytes` are available, or after `maxWaitMs`. */
  fetch(input: ShareFetchInput, respond: (results: readonly ShareFetchResult[]) => void): void {
    if (input.partitions.length === 0 || input.maxRecords === 0 || input.maxBytes === 0) {
      return respond([])
    }
    const partitions = input.partitions.map((requested) => this.#fetched(input.groupId, requested))
    const operation = new ShareFetch({
      input,
      partitions,
      isCommittedOnly: this.#options.settingsOf(input.groupId).isCommittedOnly(),
      read: this.#options.read,
      respond,
    })
    const keys = input.partitions.flatMap(({ topic, topicId, partition }) => [
      topicPartitionKey(topic, partition),
      sharePartitionKey(input.groupId, topicId, partition),
    ])
    this.#purgatory.watch(operation, keys, input.maxWaitMs)
  }

  acknowledge(
    id: SharePartitionId,
    memberId: string,
    batches: readonly Acknowledgement[],
    done: ShareDone,
  ): void {
    const share = this.#entries.get(keyOf(id))?.share
    if (share === undefined) return done(problemOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
    share.acknowledge(memberId, batches, (problem) => {
      this.#dropIfFenced(share, problem)
      done(problem)
    })
  }

  /** Releases the member's acquired records. */
  release(
    groupId: string,
    memberId: string,
    partitions: Iterable<Omit<SharePartitionId, 'groupId'>>,
  ): void {
    for (const { topicId, partition } of partitions) {
      const share = this.#entries.get(keyOf({ groupId, topicId, partition }))?.share
      share?.release(memberId, (problem) => this.#dropIfFenced(share, problem))
    }
  }

  /** Drops a group's share partitions after its last session on this broker has closed. */
  dropGroup(groupId: string): void {
    for (const { share } of [...this.#entries.values()]) {
      if (share.id.groupId === groupId) this.#drop(share)
    }
  }

  onResigned(topic: string, partition: number): void {
    for (const { share, topic: name } of [...this.#entries.values()]) {
      if (name === topic && share.id.partition === partition) this.#drop(share)
    }
  }

  /** Rechecks the delayed fetches of a partition. `key` is `topic-partition`. */
  onPartitionChanged(key: string): void {
    this.#purgatory.check(key)
  }

  close(): void {
    for (const { share } of this.#entries.values()) share.fence()
    this.#purgatory.close()
  }

  #fetched(groupId: string, requested: RequestedPartition): FetchedPartition {
    const id = { groupId, topicId: requested.topicId, partition: requested.partition }
    const entry = this.#entries.get(keyOf(id))
    if (entry !== undefined && !entry.isLoading)
      return { requested, share: entry.share, problem: null }
    const { error, leaderEpoch } = this.#options.leadership(requested.topic, requested.partition)
    if (error !== ErrorCode.NONE) return { requested, share: null, problem: problemOf(error) }
    const share = entry?.share ?? this.#create(id, requested, leaderEpoch)
    const fetched: FetchedPartition = { requested, share, problem: null }
    if (entry === undefined) this.#load(share, (problem) => (fetched.problem = problem))
    return fetched
  }

  #create(
    id: SharePartitionId,
    requested: RequestedPartition,
    leaderEpoch: LeaderEpoch,
  ): SharePartition {
    const { clock, persister, deadLetters, settingsOf, initialOffset } = this.#options
    const settings = settingsOf(id.groupId)
    const key = keyOf(id)
    const share = new SharePartition({
      id,
      leaderEpoch,
      clock,
      persister,
      settings,
      initialOffset: () => initialOffset(requested, settings.autoOffsetReset()),
      writeDeadLetters: (letters, done) =>
        deadLetters.write({ ...id, topic: requested.topic }, letters, done),
      onChange: () => this.#purgatory.check(key),
    })
    this.#entries.set(key, { share, topic: requested.topic, isLoading: true })
    return share
  }

  #load(share: SharePartition, onProblem: (problem: ShareProblem) => void): void {
    const key = keyOf(share.id)
    share.load((problem) => {
      const entry = this.#entries.get(key)
      if (entry?.share === share) entry.isLoading = false
      if (problem !== null) {
        onProblem(problem)
        this.#drop(share)
      }
      this.#purgatory.check(key)
    })
  }

  /** These errors mean that the share partition has moved to another leader or was deleted. */
  #dropIfFenced(share: SharePartition, problem: ShareProblem | null): void {
    const isFenced =
      problem?.error === ErrorCode.NOT_LEADER_OR_FOLLOWER ||
      problem?.error === ErrorCode.GROUP_ID_NOT_FOUND ||
      problem?.error === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (isFenced) this.#drop(share)
  }

  #drop(share: SharePartition): void {
    const key = keyOf(share.id)
    if (this.#entries.get(key)?.share === share) this.#entries.delete(key)
    share.fence()
    this.#purgatory.check(key)
  }
}

function keyOf({ groupId, topicId, partition }: SharePartitionId): string {
  return sharePartitionKey(groupId, topicId, partition)
}
