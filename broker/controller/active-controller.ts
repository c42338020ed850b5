import { present } from '../../src/base/assert.ts'
import { DiskError, KafketteError } from '../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { MetadataRecord, UserScramCredentialRecord } from '../../src/wire/records/metadata.ts'
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  METADATA_VERSION,
  METADATA_VERSION_LEVEL,
} from '../metadata/features.ts'
import { LeaderRecoveryState, NO_LEADER, NO_LEADER_CHANGE } from '../metadata/partition-state.ts'
import { BrokerSessions } from './broker-sessions.ts'
import type { ControlContext } from './control-context.ts'
import { elrSafetyRecords } from './eligible-replicas.ts'
import { balanceRecords, MAX_ELECTIONS_PER_RUN, uncleanElectionRecords } from './leader-election.ts'
import {
  MAX_RECORDS_PER_BATCH,
  type ControllerResult,
  type PendingEvent,
} from './controller-result.ts'
import { DeferredResponses } from './deferred-responses.ts'
import { PeriodicTask } from './periodic-task.ts'
import { fenceRecords } from './replica-changes.ts'
import { atMetadataLevel } from '../metadata/metadata-level.ts'

/** Appends one atomic batch and returns its last offset. See `Raft.append` for the errors. */
export type AppendRecords = (epoch: LeaderEpoch, records: readonly MetadataRecord[]) => Offset

/** The committed partition leader elections that a node performed as the active controller. */
export interface ElectionCounters {
  elections: number
  uncleanElections: number
}

export interface ActiveControllerOptions {
  readonly epoch: LeaderEpoch
  readonly context: ControlContext
  readonly clock: Clock
  readonly events: EventSink
  readonly counters: ElectionCounters
  readonly append: AppendRecords
  /** The initial feature levels of a new cluster. metadata.version has a default. */
  readonly features: ReadonlyMap<string, number>
  /** The initial SCRAM credentials of a new cluster. */
  readonly credentials: readonly UserScramCredentialRecord[]
}

/** Beyond this many responses awaiting commit, requests fail with REQUEST_TIMED_OUT. */
const MAX_DEFERRED_RESPONSES = 10_000

/** Maps the expected append failures to the error codes that clients receive. */
const APPEND_ERRORS: ReadonlyMap<string, ErrorCode> = new Map([
  ['NOT_LEADER', ErrorCode.NOT_CONTROLLER],
  ['RECORD_LIST_TOO_LARGE', ErrorCode.POLICY_VIOLATION],
])

interface Written {
  readonly error: ErrorCode
  /** The leader election events for the records written. */
  readonly events: readonly PendingEvent[]
}

/**
 * The controller's state during one epoch as leader: its image, broker sessions, deferred responses
 * and timers. `#write` replays each record as soon as it is appended, so that the next operation
 * sees it before it is committed (KIP-631).
 */
export class ActiveController {
  readonly sessions: BrokerSessions
  readonly #options: ActiveControllerOptions
  readonly #deferred: DeferredResponses
  #tasks: readonly PeriodicTask[] = []
  #sessionTimer: Timer | null = null
  #lastOffset: Offset

  constructor(options: ActiveControllerOptions) {
    const { clock, context } = options
    this.#options = options
    this.#lastOffset = context.image.lastOffset
    this.#deferred = new DeferredResponses(MAX_DEFERRED_RESPONSES, context.image.lastOffset)
    this.sessions = new BrokerSessions(
      clock.steady,
      context.config.int('broker.session.timeout.ms'),
    )
  }

  get context(): ControlContext {
    return this.#options.context
  }

  /** The quorum may have written control records since the last batch. */
  get nextOffset(): Offset {
    return this.context.quorum.logEndOffset
  }

  /** Writes the first batch of the epoch. Returns false if this node is no longer the leader. */
  start(): boolean {
    const { error } = this.#write(activationRecords(this.#options))
    if (error !== ErrorCode.NONE) return false
    for (const broker of this.context.image.brokers.values()) {
      this.sessions.track(broker.id, broker.epoch)
      // Heartbeat times are not replicated, so each unfenced broker gets a full session timeout.
      if (!broker.isFenced) this.sessions.renew(broker.id)
    }
    this.#armSessionTimer()
    this.#startTasks()
    return true
  }

  /** Cancels all timers and fails the deferred responses with NOT_CONTROLLER. */
  stop(): void {
    for (const task of this.#tasks) task.stop()
    this.#tasks = []
    if (this.#sessionTimer !== null) this.#options.clock.steady.cancel(this.#sessionTimer)
    this.#sessionTimer = null
    this.#deferred.failAll()
  }

  /** Ends the session of a broker that is known to have exited, and fences it. */
  expireSession(id: BrokerId): void {
    if (this.context.image.brokers.has(id)) this.#expire(id, 'it has exited')
  }

  onCommitted(offset: Offset): void {
    this.#deferred.onCommitted(offset)
  }

  /** Runs an operation and responds once, when everything it read or wrote is committed. */
  perform<Response>(
    operation: (active: ActiveController) => ControllerResult<Response>,
    errorResponse: (error: ErrorCode) => Input<Response>,
    respond: (response: Input<Response>) => void,
  ): void {
    if (this.#deferred.isFull) {
      respond(errorResponse(ErrorCode.REQUEST_TIMED_OUT))
      return
    }
    const result = operation(this)
    const { error, events } = this.#write(result.records)
    if (error !== ErrorCode.NONE) {
      respond(errorResponse(error))
      return
    }
    result.onAppended?.(this.#lastOffset)
    this.#armSessionTimer()
    this.#deferred.add(
      this.#lastOffset,
      () => {
        this.#emit([...(result.events ?? []), ...events])
        respond(result.response)
      },
      () => {
        respond(errorResponse(ErrorCode.NOT_CONTROLLER))
      },
    )
  }

  /** Writes records that the controller generated without a request. */
  #writeInternal(records: readonly MetadataRecord[], event: PendingEvent | null): void {
    const { error, events } = this.#write(records)
    if (error !== ErrorCode.NONE) return
    const all = event === null ? events : [event, ...events]
    this.#deferred.add(
      this.#lastOffset,
      () => {
        this.#emit(all)
      },
      () => {},
    )
  }

  /**
   * Appends and replays records. Returns NOT_CONTROLLER if this node lost its leadership or its
   * disk failed; in both cases the quorum will report the resignation. Only internal operations may
   * need more than one batch, and those are safe to repeat.
   */
  #write(records: readonly MetadataRecord[]): Written {
    const events: PendingEvent[] = []
    for (let start = 0; start < records.length; start += MAX_RECORDS_PER_BATCH) {
      const batch = records
        .slice(start, start + MAX_RECORDS_PER_BATCH)
        .map((record) => atMetadataLevel(this.context.image, record))
      const { error, lastOffset } = this.#append(batch)
      if (error !== ErrorCode.NONE) return { error, events }
      const baseOffset = lastOffset - batch.length + 1
      for (const [index, record] of batch.entries()) {
        this.context.image.apply(record, baseOffset + index, this.#options.epoch)
        const event = this.#leaderEventOf(record)
        if (event !== null) events.push(event)
      }
      this.#lastOffset = lastOffset
    }
    return { error: ErrorCode.NONE, events }
  }

  #append(batch: readonly MetadataRecord[]): { error: ErrorCode; lastOffset: Offset } {
    try {
      const lastOffset = this.#options.append(this.#options.epoch, batch)
      return { error: ErrorCode.NONE, lastOffset }
    } catch (error) {
      const code = appendErrorOf(error)
      if (code === null) throw error
      return { error: code, lastOffset: this.#lastOffset }
    }
  }

  #leaderEventOf(record: MetadataRecord): PendingEvent | null {
    if (record.type !== 'PartitionChangeRecord' || record.data.leader === NO_LEADER_CHANGE) {
      return null
    }
    const topic = this.context.image.topicsById.get(record.data.topicId)
    const state = present(topic?.partitions.get(record.data.partitionId), 'the changed partition')
    const fields = {
      topic: state.topic,
      partition: state.partition,
      leader: state.leader,
      leaderEpoch: state.leaderEpoch,
      isr: state.isr,
      isUnclean: state.leaderRecoveryState === LeaderRecoveryState.RECOVERING,
    }
    return { kind: 'controller.leader-elected', fields }
  }

  #armSessionTimer(): void {
    if (this.#sessionTimer !== null) return
    const delayMs = this.sessions.nextExpiryMs()
    if (delayMs === null) return
    this.#sessionTimer = this.#options.clock.steady.after(delayMs, 'controller-session', () => {
      this.#sessionTimer = null
      for (const id of this.sessions.expired()) this.#expire(id)
      this.#armSessionTimer()
    })
  }

  /** Brokers are fenced one at a time, so that each sees the previous leader changes. */
  #expire(id: BrokerId, reason = 'its session has timed out'): void {
    this.sessions.end(id)
    const broker = this.context.image.brokers.get(id)
    if (broker === undefined || broker.isFenced) return
    const fields = { broker: id, epoch: broker.epoch, reason }
    this.#writeInternal(fenceRecords(this.context, broker), {
      kind: 'controller.broker-fenced',
      fields,
    })
  }

  #startTasks(): void {
    const { clock, context } = this.#options
    const { config } = context
    const taskOf = (
      tag: string,
      intervalMs: number,
      recordsOf: () => readonly MetadataRecord[],
    ): PeriodicTask => {
      const run = (): boolean => {
        const records = recordsOf()
        if (records.length > 0) this.#writeInternal(records, null)
        return records.length >= MAX_ELECTIONS_PER_RUN
      }
      return new PeriodicTask({ clock, tag, intervalMs, run })
    }
    const uncleanMs = config.long('unclean.leader.election.interval.ms')
    const balanceMs = config.long('leader.imbalance.check.interval.seconds') * 1000
    const tasks = [
      taskOf('controller-unclean-election', uncleanMs, () => uncleanElectionRecords(context)),
    ]
    if (config.boolean('auto.leader.rebalance.enable')) {
      tasks.push(taskOf('controller-leader-balance', balanceMs, () => balanceRecords(context)))
    }
    this.#tasks = tasks
  }

  #emit(events: readonly PendingEvent[]): void {
    const { counters } = this.#options
    for (const event of events) {
      if (event.kind === 'controller.leader-elected' && event.fields.leader !== NO_LEADER) {
        counters.elections += 1
        if (event.fields.isUnclean) counters.uncleanElections += 1
      }
      this.#options.events.emit(event.kind, event.fields)
    }
  }
}

/** Null for an unexpected error, which is a bug. */
function appendErrorOf(error: unknown): ErrorCode | null {
  if (error instanceof DiskError) return ErrorCode.NOT_CONTROLLER
  return error instanceof KafketteError ? (APPEND_ERRORS.get(error.code) ?? null) : null
}

/**
 * The first records of an epoch: the feature levels and credentials of a new cluster, otherwise a
 * NoOpRecord. Appending them reveals the log end offset. They also abort any metadata transaction
 * that the previous controller left open.
 */
function activationRecords({
  context,
  features,
  credentials,
}: ActiveControllerOptions): readonly MetadataRecord[] {
  const { image } = context
  const records: MetadataRecord[] = []
  if (image.isInTransaction) {
    records.push(metadataRecord('AbortTransactionRecord', { reason: 'Controller failover' }))
  }
  if (image.features.has(METADATA_VERSION)) return [...records, metadataRecord('NoOpRecord', {})]
  for (const [name, featureLevel] of new Map([
    [METADATA_VERSION, METADATA_VERSION_LEVEL],
    ...features,
  ])) {
    records.push(metadataRecord('FeatureLevelRecord', { name, featureLevel }))
  }
  records.push(...credentials.map((each) => metadataRecord('UserScramCredentialRecord', each)))
  const hasElr = (features.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0
  return hasElr ? [...records, ...elrSafetyRecords(context)] : records
}
