import type { Config } from '../../base/config-def.ts'
import { ConnectionError, KafketteError } from '../../base/errors.ts'
import type { BrokerId } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import type { Timer } from '../../ports/clock.ts'
import { isRetriable } from '../../wire/error-codes.ts'
import type { PartitionData } from '../../wire/messages/78-share-fetch.ts'
import type { ClientPorts } from '../client-ports.ts'
import { Cluster } from '../network/cluster.ts'
import { Coordinator, CoordinatorType } from '../network/coordinator.ts'
import { isRetriableError, KafkaError } from '../kafka-error.ts'
import { MetadataUpdater } from '../network/metadata-updater.ts'
import { backoffMs, closeDeadline, timedOut } from '../retry.ts'
import type { AcknowledgeType, SharedPartition } from './share-acknowledgements.ts'
import { ShareMember } from './share-member.ts'
import type { ShareRecord } from './share-records.ts'
import { sessionLostError, ShareSession, type AcknowledgementOutcome } from './share-session.ts'

type PollDone = (error: Error | null, records: readonly ShareRecord[] | null) => void

/** The first error for each `topic-partition`, or null on success. */
export type CommitOutcome = ReadonlyMap<string, Error | null>

/** A record that was returned to the application and is not yet acknowledged. */
interface Held {
  readonly record: ShareRecord
  readonly partition: SharedPartition
  readonly session: ShareSession
  readonly incarnation: number
  isRenewed: boolean
}

/** A leader's share session and retry backoff. */
interface Leader {
  readonly session: ShareSession
  failures: number
  retryAtMs: number
}

interface Commit {
  readonly outcomes: Map<string, Error | null>
  readonly timer: Timer
  readonly done: (error: Error | null, outcome: CommitOutcome | null) => void
}

/** The callback-based share consumer. It never prefetches, because that would lock records. */
export class ShareConsumerCore {
  readonly #config: Config
  readonly #ports: ClientPorts
  readonly #cluster: Cluster
  readonly #updater: MetadataUpdater
  readonly #member: ShareMember
  readonly #leaders = new Map<BrokerId, Leader>()
  readonly #isImplicit: boolean
  #held = new Map<string, Held>()
  /** The number of acknowledgements that have no result yet. */
  #pendingAckCount = 0
  #isSubscribed = false
  #poll: { readonly done: PollDone; readonly timer: Timer; isOverdue: boolean } | null = null
  #commit: Commit | null = null
  #onSessionsClosed: (() => void) | null = null
  #error: Error | null = null
  #retryTimer: Timer | null = null
  #isClosed = false
  onAcknowledged: (outcome: AcknowledgementOutcome) => void = () => undefined

  constructor(config: Config, ports: ClientPorts) {
    this.#config = config
    this.#isImplicit = config.string('share.acknowledgement.mode').toLowerCase() === 'implicit'
    this.#cluster = new Cluster(config, ports)
    this.#ports = this.#cluster.ports
    this.#updater = new MetadataUpdater(this.#cluster, {
      allowAutoTopicCreation: false,
      onAuthenticationError: (error) => this.#onError(error),
    })
    this.#updater.onUpdate(() => this.#step())
    this.#member = new ShareMember({
      cluster: this.#cluster,
      coordinator: new Coordinator(this.#cluster, CoordinatorType.GROUP, config.string('group.id')),
      rackId: config.string('client.rack') || null,
      onAssignment: () => this.#step(),
      onFailed: (error) => this.#onError(error),
    })
  }

  get memberId(): string {
    return this.#member.memberId
  }

  subscribe(topics: readonly string[]): void {
    if (this.#isClosed) throw new ConnectionError('the consumer is closed')
    this.#isSubscribed = true
    this.#updater.track(topics)
    this.#member.subscribe(topics)
  }

  poll(maxWaitMs: number, done: PollDone): void {
    const failure = this.#validatePoll()
    if (failure !== null) return this.#later(() => done(failure, null))
    this.#acceptHeld()
    const timer = this.#ports.clock.after(maxWaitMs, 'client.poll.timeout', () => {
      if (this.#poll !== null) this.#poll.isOverdue = true
      this.#step()
    })
    this.#poll = { done, timer, isOverdue: false }
    this.#step()
  }

  /** Takes effect at the next poll or commit. Throws if this consumer does not hold the record. */
  acknowledge(record: ShareRecord, type: AcknowledgeType): void {
    if (this.#isImplicit) {
      throw new KafketteError(
        'IMPLICIT',
        'acknowledge() requires share.acknowledgement.mode=explicit',
      )
    }
    const held = this.#held.get(nameOf(record))
    if (held?.record !== record) {
      throw new KafketteError('NOT_HELD', `${nameOf(record)} is not held by this consumer`)
    }
    this.#acknowledge(held, type)
  }

  /** Sends the pending acknowledgements and waits for all outstanding results. */
  commit(timeoutMs: number, done: Commit['done']): void {
    if (this.#isClosed || this.#commit !== null) {
      const why = this.#isClosed ? 'the consumer is closed' : 'another commit is in progress'
      return this.#later(() => done(new KafketteError('BUSY', why), null))
    }
    const timer = this.#ports.clock.after(timeoutMs, 'client.commit.timeout', () => {
      this.#commit = null
      done(timedOut('commit acknowledgements', timeoutMs, null), null)
    })
    this.#commit = { outcomes: new Map(), timer, done }
    this.#acceptHeld()
    this.#step()
  }

  /** Sends the pending acknowledgements, releases the other records and leaves the group. */
  close(timeoutMs: number, done: () => void): void {
    if (this.#isClosed) return this.#later(done)
    this.#isClosed = true
    const end = closeDeadline(this.#ports.clock, timeoutMs, () => {
      this.#releaseResources()
      done()
    })
    this.#takePoll()?.done(new ConnectionError('the consumer was closed'), null)
    this.#onSessionsClosed = () => this.#member.leave(end)
    this.#step()
  }

  #step(): void {
    if (this.#isClosed) return this.#closeSessions()
    const poll = this.#poll
    if (poll !== null && this.#error !== null) {
      const error = this.#error
      this.#error = null
      this.#finish(error, null)
    } else if (poll !== null) {
      const records = this.#take()
      if (records.length > 0 || poll.isOverdue) this.#finish(null, records)
    }
    this.#send()
    const commit = this.#commit
    if (commit === null || this.#pendingAckCount > 0) return
    this.#commit = null
    this.#ports.clock.cancel(commit.timer)
    this.#later(() => commit.done(null, commit.outcomes))
  }

  #take(): readonly ShareRecord[] {
    const limit = this.#config.int('max.poll.records')
    const taken: ShareRecord[] = []
    for (const { session } of this.#leaders.values()) {
      for (const record of session.take(limit - taken.length)) {
        const topicId = this.#cluster.metadata.topic(record.topic)?.id ?? ''
        const { topic, partition: index } = record
        const partition = { topic, topicId, partition: index }
        const { incarnation } = session
        this.#held.set(nameOf(record), {
          record,
          partition,
          session,
          incarnation,
          isRenewed: false,
        })
        taken.push(record)
      }
    }
    return taken
  }

  /** Sends at most one request per leader: ShareFetch during a poll, otherwise ShareAcknowledge. */
  #send(): void {
    const assigned =
      this.#poll === null ? new Map<BrokerId, SharedPartition[]>() : this.#partitionsByLeader()
    const nowMs = this.#ports.clock.monoMs()
    for (const node of assigned.keys()) this.#leaderOf(node)
    for (const [node, leader] of this.#leaders) {
      const { session } = leader
      const partitions = assigned.get(node) ?? []
      const isBackingOff = leader.retryAtMs > nowMs
      if (session.isBusy || isBackingOff) continue
      const done = (error: Error | null): void => this.#onDone(leader, error)
      const isFetch = partitions.length > 0 && !session.hasRecords && !session.hasRenewal
      if (isFetch) session.fetch(partitions, done)
      else if (session.hasAcknowledgements) session.acknowledge(false, done)
    }
  }

  #partitionsByLeader(): Map<BrokerId, SharedPartition[]> {
    const { metadata } = this.#cluster
    const assigned = new Map<BrokerId, SharedPartition[]>()
    let isStale = false
    for (const { topicId, partitions } of this.#member.assignment) {
      const topic = metadata.topicName(topicId)
      for (const partition of partitions) {
        const leader = topic === null ? -1 : (metadata.partition(topic, partition)?.leader ?? -1)
        if (topic === null || !this.#cluster.canReach(leader)) isStale = true
        else assigned.set(leader, [...(assigned.get(leader) ?? []), { topic, topicId, partition }])
      }
    }
    if (isStale) this.#updater.requestUpdate()
    return assigned
  }

  #leaderOf(nodeId: BrokerId): Leader {
    const known = this.#leaders.get(nodeId)
    if (known !== undefined) return known
    const config = this.#config
    const session = new ShareSession({
      cluster: this.#cluster,
      nodeId,
      groupId: config.string('group.id'),
      memberId: this.memberId,
      settings: {
        minBytes: config.int('fetch.min.bytes'),
        maxBytes: config.int('fetch.max.bytes'),
        maxWaitMs: config.int('fetch.max.wait.ms'),
        maxRecords: config.int('max.poll.records'),
        isStrict: config.string('share.acquire.mode').toLowerCase() === 'record_limit',
        checksCrcs: config.boolean('check.crcs'),
      },
      onAcknowledged: (outcome) => this.#onOutcome(outcome),
      onPartitionError: (partition, result) => {
        this.#onPartitionError(partition, result)
        this.#backOff(leader)
      },
      onCorruptRecords: (failure) => {
        this.#error ??= failure
      },
    })
    const leader: Leader = { session, failures: 0, retryAtMs: 0 }
    this.#leaders.set(nodeId, leader)
    return leader
  }

  #onDone(leader: Leader, error: Error | null): void {
    if (error === null && leader.retryAtMs <= this.#ports.clock.monoMs()) leader.failures = 0
    if (error !== null) {
      this.#updater.requestUpdate()
      this.#backOff(leader)
      const isSessionError = error instanceof KafkaError && error.code.includes('SHARE_SESSION')
      if (!isSessionError && !isRetriableError(error)) this.#error ??= error
    }
    this.#step()
  }

  #onPartitionError(partition: SharedPartition, result: PartitionData): void {
    const { errorCode, errorMessage, currentLeader } = result
    const { leaderId, leaderEpoch } = currentLeader
    const { topic, partition: index } = partition
    this.#cluster.metadata.updateLeader(topic, index, leaderId, leaderEpoch)
    this.#updater.requestUpdate()
    if (!isRetriable(errorCode)) this.#error ??= new KafkaError(errorCode, errorMessage)
  }

  #backOff(leader: Leader): void {
    const { clock, random } = this.#ports
    leader.failures += 1
    const delayMs = backoffMs(leader.failures, this.#cluster.retryBackoff, random)
    leader.retryAtMs = clock.monoMs() + delayMs
    if (this.#retryTimer !== null) clock.cancel(this.#retryTimer)
    this.#retryTimer = clock.after(Math.ceil(delayMs), 'client.share-fetch.retry', () => {
      this.#retryTimer = null
      this.#step()
    })
  }

  #acceptHeld(): void {
    if (!this.#isImplicit) return
    for (const held of [...this.#held.values()]) this.#acknowledge(held, 'accept')
  }

  #acknowledge(held: Held, type: AcknowledgeType): void {
    const { record, partition, session, incarnation } = held
    const { topic, partition: index, offset } = record
    if (type === 'renew') held.isRenewed = true
    else this.#held.delete(nameOf(record))
    this.#pendingAckCount += 1
    if (session.incarnation === incarnation) return session.add(partition, type, offset)
    this.#onOutcome({ topic, partition: index, offsets: [offset], error: sessionLostError() })
  }

  #onOutcome(outcome: AcknowledgementOutcome): void {
    this.#pendingAckCount -= outcome.offsets.length
    const outcomes = this.#commit?.outcomes
    const key = topicPartitionKey(outcome.topic, outcome.partition)
    outcomes?.set(key, outcomes.get(key) ?? outcome.error)
    this.onAcknowledged(outcome)
  }

  #validatePoll(): Error | null {
    if (this.#isClosed) return new ConnectionError('the consumer is closed')
    if (this.#poll !== null) return new KafketteError('BUSY', 'another poll is in progress')
    if (!this.#isSubscribed)
      return new KafketteError('NOT_SUBSCRIBED', 'call subscribe() before poll()')
    const open = [...this.#held.values()].find(({ isRenewed }) => !isRenewed)
    if (this.#isImplicit || open === undefined) return null
    return new KafketteError(
      'NOT_ACKNOWLEDGED',
      `${nameOf(open.record)} must be acknowledged before the next poll`,
    )
  }

  #finish(error: Error | null, records: readonly ShareRecord[] | null): void {
    const poll = this.#takePoll()
    if (poll !== null) this.#later(() => poll.done(error, records))
  }

  #takePoll(): { readonly done: PollDone } | null {
    const poll = this.#poll
    this.#poll = null
    if (poll !== null) this.#ports.clock.cancel(poll.timer)
    return poll
  }

  #onError(error: Error): void {
    this.#error ??= error
    this.#step()
  }

  /** Closes each share session, which releases its records, and then leaves the group. */
  #closeSessions(): void {
    const open = [...this.#leaders.values()].filter(
      ({ session }) => session.isBusy || !session.isNew,
    )
    for (const { session } of open) {
      if (!session.isBusy) session.acknowledge(true, () => this.#step())
    }
    const onEnded = this.#onSessionsClosed
    if (open.length > 0 || onEnded === null) return
    this.#onSessionsClosed = null
    onEnded()
  }

  #releaseResources(): void {
    const { clock } = this.#ports
    if (this.#retryTimer !== null) clock.cancel(this.#retryTimer)
    if (this.#commit !== null) clock.cancel(this.#commit.timer)
    this.#commit?.done(new ConnectionError('the consumer was closed'), null)
    this.#commit = null
    this.#held = new Map()
    this.#member.close()
    this.#updater.close()
    this.#cluster.close()
  }

  #later(fn: () => void): void {
    this.#ports.clock.after(0, 'client.later', fn)
  }
}

function nameOf({ topic, partition, offset }: TopicPartition & { offset: number }): string {
  return `${topic}-${partition}@${offset}`
}
