import { assert } from '../../../src/base/assert.ts'
import {
  CommittedLossError,
  ConnectionError,
  CorruptionError,
  DiskError,
  KafketteError,
  WireError,
} from '../../../src/base/errors.ts'
import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { Address } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { encodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import type { RequestOf, ResponseOf } from '../../../src/wire/request.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { CommitFeed } from './commit-feed.ts'
import { Elections } from './elections.ts'
import { EpochAnnouncer } from './epoch-announcer.ts'
import { FetchServer } from './fetch-server.ts'
import type { SnapshotId } from './snapshot-files.ts'
import { fetchSnapshot } from './snapshot-server.ts'
import { takeSnapshot, type SnapshotInput } from './take-snapshot.ts'
import { QuorumFetcher } from './fetcher.ts'
import { Membership } from './membership.ts'
import { Outbox } from './outbox.ts'
import { describeQuorum } from './quorum-description.ts'
import { QuorumState, type Role, type RoleKind } from './quorum-state.ts'
import type { RaftContext } from './raft-context.ts'
import { RaftLog } from './raft-log.ts'
import { RaftNotifier } from './raft-notifier.ts'
import type { RaftOptions } from './raft-options.ts'
import { VoterChanges } from './voter-changes.ts'

export type { CommittedBatch } from './committed-batch.ts'
export type { RaftConfig } from './raft-options.ts'
export type { CommittedSnapshot, RaftListener, RaftOptions, RaftTransport } from './raft-options.ts'

/** The largest atomic batch, as in Kafka's raft client. */
export const MAX_BATCH_BYTES = 8 * 1024 * 1024
/** A step that needs more polls than this is assumed to be an infinite loop. */
const MAX_ROUNDS = 100
/** Delays are rounded up to this, so that a timer never fires just before its deadline. */
const TICK_MS = 0.001

interface Stopping {
  readonly deadlineMs: number
  readonly done: () => void
}

/**
 * One voter or observer of the metadata quorum (KIP-595), with pre-votes (KIP-996) and voter changes
 * (KIP-853).
 *
 * Each request, response, timer and completed write runs as one step, and steps never nest. A step
 * applies its input, polls the current role until nothing more is due, notifies the listener, and
 * finally sends the messages whose quorum state is durable.
 */
export class Raft {
  readonly #options: RaftOptions
  readonly #context: RaftContext
  readonly #elections: Elections
  readonly #announcer: EpochAnnouncer
  readonly #fetcher: QuorumFetcher
  readonly #fetchServer: FetchServer
  readonly #feed: CommitFeed
  readonly #notifier: RaftNotifier
  readonly #outbox = new Outbox()
  readonly #deferred: (() => void)[] = []
  /** Created by the first request, so that its code is not loaded at startup. */
  #voterChanges: VoterChanges | null = null
  #phase: 'new' | 'running' | 'stopped' = 'new'
  #isInStep = false
  /** The disk failed outside a step, and the step that handles the fault is scheduled. */
  #isFailing = false
  #timer: Timer | null = null
  #timerAtMs = Infinity
  #stopping: Stopping | null = null

  /** Reads the stored quorum state and may throw `CorruptionError`. Call `start` to run. */
  constructor(options: RaftOptions) {
    const { nodeId, clusterId, directoryId, config, clock, random, events, store } = options
    this.#options = options
    const onWritten = (error: Error | null): void =>
      this.#runStep(() => {
        if (error !== null) this.#fail(error)
        else this.#onDurable()
      })
    const { log: partitionLog, snapshots } = options
    const log = new RaftLog({ log: partitionLog, snapshots, clock, events, onFlushed: onWritten })
    const membership = new Membership(options, log)
    const state = new QuorumState(
      { membership, config, clock, random, store, events, onStored: onWritten },
      log.lastEpoch,
      log.endOffset === 0,
    )
    this.#context = {
      nodeId,
      clusterId,
      directoryId,
      membership,
      config,
      clock,
      random,
      events,
      log,
      state,
      lostElections: 0,
      output: (send) => this.#outbox.add(state.version, send),
      step: (step) => this.#runStep(step),
      sendRequest: (to, api, version, body, done) =>
        this.#sendRequest(to, api, version, body, done),
    }
    this.#elections = new Elections(this.#context)
    this.#announcer = new EpochAnnouncer(this.#context)
    this.#fetcher = new QuorumFetcher(this.#context)
    this.#fetchServer = new FetchServer(this.#context)
    this.#feed = new CommitFeed(log, options, () => this.#runStep(() => {}))
    this.#notifier = new RaftNotifier(this.#context, options.listener, this.#feed)
  }

  /** -1 when unknown. */
  get leaderId(): BrokerId {
    return this.#context.state.leaderId
  }

  get epoch(): LeaderEpoch {
    return this.#context.state.epoch
  }

  /** The offset below which this node knows records to be committed; 0 at first. */
  get highWatermark(): Offset {
    return this.#context.log.highWatermark
  }

  get logEndOffset(): Offset {
    return this.#context.log.endOffset
  }

  get durableEndOffset(): Offset {
    return this.#context.log.durableEnd
  }

  get isLeader(): boolean {
    return this.#context.state.role.kind === 'leader'
  }

  /** False on an observer, which replicates the log but does not vote. */
  get isVoter(): boolean {
    return this.#context.membership.isVoter
  }

  /** The level in this node's log, which applies before it is committed. */
  get kraftVersion(): number {
    return this.#context.membership.kraftVersion
  }

  get membership(): Membership {
    return this.#context.membership
  }

  get votedFor(): BrokerId {
    return this.#context.state.votedFor
  }

  get roleKind(): RoleKind {
    return this.#context.state.role.kind
  }

  start(): void {
    assert(this.#phase === 'new', 'A Raft node can be started only once')
    this.#phase = 'running'
    this.#runStep(() => this.#context.log.flush())
  }

  /**
   * Leaves the quorum. A leader first sends EndQuorumEpoch, so that a successor starts an election
   * immediately, and waits up to `requestTimeoutMs` for the responses. `done` is called
   * asynchronously. Safe to call twice.
   */
  stop(done: () => void = () => {}): void {
    const { clock, config, state } = this.#context
    if (this.#phase !== 'running') {
      this.#phase = 'stopped'
      clock.after(0, 'raft.stopped', done)
      return
    }
    const earlier = this.#stopping
    const deadlineMs = earlier?.deadlineMs ?? clock.monoMs() + config.requestTimeoutMs
    this.#stopping = {
      deadlineMs,
      done: () => {
        earlier?.done()
        done()
      },
    }
    this.#runStep(() => {
      if (state.role.kind === 'leader') state.becomeResigned('shutdown')
      if (state.role.kind !== 'resigned') this.#halt()
    })
  }

  /**
   * Resigns and names this voter as the preferred successor. The successor still has to win the
   * election, which requires an up-to-date log. Does nothing unless this node is the leader.
   */
  handOver(successorId: BrokerId): void {
    const { state } = this.#context
    if (this.#phase !== 'running' || state.role.kind !== 'leader') return
    this.#runStep(() => state.becomeResigned(`handed over to ${successorId}`, successorId))
  }

  /** Starts a pre-vote now if this voter follows `leaderId`, which is known to have exited. */
  replaceLeader(leaderId: BrokerId): void {
    const { state, clock } = this.#context
    this.#runStep(() => {
      const { role } = state
      if (role.kind === 'follower' && role.leaderId === leaderId)
        role.onLeaderResigned(clock.monoMs())
    })
  }

  /**
   * Leaves the quorum immediately without notifying other nodes, for a fast shutdown of the whole
   * cluster. The log is not accessed afterwards. Safe to call at any time.
   */
  close(): void {
    if (this.#phase !== 'running') {
      this.#phase = 'stopped'
      return
    }
    this.#runStep(() => {
      if (this.isLeader) this.#context.state.becomeResigned('closed')
      this.#halt()
    })
  }

  /**
   * Appends one atomic batch and returns its last offset. `onCommit` reports when it is committed.
   * Throws `KafketteError` NOT_LEADER unless this node leads `epoch`, RECORD_LIST_TOO_LARGE, or
   * `DiskError`, after which the node leaves the quorum.
   */
  append(epoch: LeaderEpoch, records: readonly MetadataRecord[]): Offset {
    const { state, log, clock } = this.#context
    const isLeading = state.role.kind === 'leader' && !this.#isFailing
    if (this.#phase !== 'running' || !isLeading || epoch !== state.epoch) {
      const actual = `${state.role.kind} in epoch ${state.epoch}`
      throw new KafketteError(
        'NOT_LEADER',
        `Node ${this.#context.nodeId} is ${actual}, not the leader of epoch ${epoch}`,
      )
    }
    assert(records.length > 0, 'A batch must not be empty')
    const batch = writeBatch({
      records: records.map((record) => ({ key: null, value: encodeMetadataRecord(record) })),
      timestampMs: Math.floor(clock.wallMs()),
      partitionLeaderEpoch: epoch,
    })
    if (batch.length > MAX_BATCH_BYTES) {
      const message = `A batch of ${records.length} records has ${batch.length} bytes; the limit is ${MAX_BATCH_BYTES}`
      throw new KafketteError('RECORD_LIST_TOO_LARGE', message)
    }
    const lastOffset = this.#guarded(() => log.appendAsLeader(batch, epoch))
    if (!this.#isInStep) this.#onAppended()
    return lastOffset
  }

  /** Completes waiting fetches. A failed read is a node fault and does not fail the append. */
  #onAppended(): void {
    const { state, clock } = this.#context
    try {
      this.#guarded(() => this.#scheduleTimer(this.#fetchServer.poll(clock.monoMs())))
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
    }
    this.#outbox.release(state.durableVersion)
  }

  /** Handles a disk error in a later step, so that the caller sees the exception first. */
  #guarded<T>(step: () => T): T {
    try {
      return step()
    } catch (error) {
      if (error instanceof DiskError) {
        this.#isFailing = true
        const fail = (): void => this.#runStep(() => this.#fail(error))
        this.#context.clock.after(0, 'raft.fault', fail)
      }
      throw error
    }
  }

  handleVote(
    request: RequestOf<'Vote'>,
    respond: (response: Input<ResponseOf<'Vote'>>) => void,
  ): void {
    this.#handle(respond, () => {
      const response = this.#elections.handleVote(request)
      this.#context.output(() => respond(response))
    })
  }

  handleBeginQuorumEpoch(
    request: RequestOf<'BeginQuorumEpoch'>,
    respond: (response: Input<ResponseOf<'BeginQuorumEpoch'>>) => void,
  ): void {
    this.#handle(respond, () => {
      const response = this.#announcer.handleBegin(request)
      this.#context.output(() => respond(response))
    })
  }

  handleEndQuorumEpoch(
    request: RequestOf<'EndQuorumEpoch'>,
    respond: (response: Input<ResponseOf<'EndQuorumEpoch'>>) => void,
  ): void {
    this.#handle(respond, () => {
      const response = this.#announcer.handleEnd(request)
      this.#context.output(() => respond(response))
    })
  }

  /** Handles a Fetch of the metadata partition. The response may take up to `maxWaitMs`. */
  handleFetch(
    version: number,
    listenerName: string,
    request: RequestOf<'Fetch'>,
    respond: (response: Input<ResponseOf<'Fetch'>>) => void,
  ): void {
    this.#handle(respond, () => this.#fetchServer.handle(version, listenerName, request, respond))
  }

  handleFetchSnapshot(
    version: number,
    request: RequestOf<'FetchSnapshot'>,
    respond: (response: Input<ResponseOf<'FetchSnapshot'>>) => void,
  ): void {
    this.#handle(respond, () => {
      const response = fetchSnapshot(this.#context, version, request)
      this.#context.output(() => respond(response))
    })
  }

  handleAddVoter(
    request: RequestOf<'AddRaftVoter'>,
    respond: (response: Input<ResponseOf<'AddRaftVoter'>>) => void,
  ): void {
    this.#handle(respond, () => this.#changes.add(request, respond))
  }

  handleRemoveVoter(
    request: RequestOf<'RemoveRaftVoter'>,
    respond: (response: Input<ResponseOf<'RemoveRaftVoter'>>) => void,
  ): void {
    this.#handle(respond, () => this.#changes.remove(request, respond))
  }

  handleUpdateVoter(
    request: RequestOf<'UpdateRaftVoter'>,
    respond: (response: Input<ResponseOf<'UpdateRaftVoter'>>) => void,
  ): void {
    this.#handle(respond, () => {
      const response = this.#changes.update(request)
      this.#context.output(() => respond(response))
    })
  }

  /** Whether this node leads a static quorum whose voters all support kraft.version 1. */
  get canUpgradeKRaftVersion(): boolean {
    return this.#changes.upgradedVoters() !== null
  }

  /**
   * Makes the quorum dynamic, if `canUpgradeKRaftVersion`. The caller must then `append` a record,
   * which reports a failure of this write too, and whose commit covers it.
   */
  upgradeKRaftVersion(): void {
    try {
      this.#guarded(() => this.#changes.upgrade())
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
    }
  }

  get #changes(): VoterChanges {
    this.#voterChanges ??= new VoterChanges(this.#context)
    return this.#voterChanges
  }

  /** Handles DescribeQuorum. The default version omits the fields added in version 2. */
  describe(request: RequestOf<'DescribeQuorum'>, version = 0): Input<ResponseOf<'DescribeQuorum'>> {
    return describeQuorum(this.#context, version, request)
  }

  /** Writes a snapshot of the state below `id.endOffset`. `done` is also called on failure. */
  takeSnapshot(id: SnapshotId, contents: SnapshotInput, done: () => void): void {
    takeSnapshot(this.#context, id, contents, done)
  }

  #handle(respond: (response: { errorCode: ErrorCode }) => void, step: () => void): void {
    if (this.#phase === 'running') this.#runStep(step)
    else respond({ errorCode: ErrorCode.BROKER_NOT_AVAILABLE })
  }

  /** Runs one step. A step that arrives during another is queued behind it. */
  #runStep(step: () => void): void {
    if (this.#phase !== 'running') return
    this.#deferred.push(step)
    if (this.#isInStep) return
    this.#isInStep = true
    try {
      for (let next = this.#deferred.shift(); next !== undefined; next = this.#deferred.shift()) {
        if (this.#phase === 'running') this.#step(next)
      }
    } finally {
      this.#isInStep = false
    }
  }

  #step(step: () => void): void {
    try {
      step()
      this.#pollUntilIdle()
    } catch (error) {
      if (!isFault(error)) throw error
      this.#fail(error)
    }
    while (this.#notifyListener()) continue
    this.#outbox.release(this.#context.state.durableVersion)
  }

  /** Polls the role and notifies the listener until nothing changes, then sets the timer. */
  #pollUntilIdle(): void {
    for (let round = 0; this.#phase === 'running'; round += 1) {
      if (round >= MAX_ROUNDS) assert(false, `A step does not terminate in role ${this.roleKind}`)
      const { role } = this.#context.state
      const nextMs = this.#poll(role, this.#context.clock.monoMs())
      if (this.#context.state.role !== role || this.#notifyListener()) continue
      this.#scheduleTimer(nextMs)
      return
    }
  }

  #poll(role: Role, nowMs: number): number {
    const changeMs = this.#voterChanges?.poll(nowMs) ?? Infinity
    const waitingMs = Math.min(changeMs, this.#fetchServer.poll(nowMs))
    return Math.min(waitingMs, this.#pollStopping(role, nowMs), this.#pollRole(role, nowMs))
  }

  #pollRole(role: Role, nowMs: number): number {
    const { state, membership } = this.#context
    switch (role.kind) {
      case 'unattached':
        return Math.min(this.#elections.poll(role, nowMs), this.#fetcher.poll(role, nowMs))
      case 'prospective':
      case 'candidate':
        return this.#elections.poll(role, nowMs)
      case 'follower': {
        const deadlineMs = membership.canLead ? role.fetchDeadlineMs : Infinity
        if (nowMs < deadlineMs) return Math.min(deadlineMs, this.#fetcher.poll(role, nowMs))
        state.becomeProspective()
        return nowMs
      }
      case 'leader':
        if (!membership.canLead) {
          state.becomeResigned('removed from the voters')
          return nowMs
        }
        if (nowMs < role.checkQuorumDeadlineMs) {
          return Math.min(role.checkQuorumDeadlineMs, this.#announcer.pollLeader(role, nowMs))
        }
        state.becomeResigned('no majority of the voters fetches')
        return nowMs
      case 'resigned': {
        const nextMs = this.#announcer.pollResigned(role, nowMs)
        if (this.#stopping !== null) return nextMs
        if (nowMs >= role.electionDeadlineMs) state.becomeUnattached(role.epoch + 1)
        return Math.min(role.electionDeadlineMs, nextMs)
      }
    }
  }

  #pollStopping(role: Role, nowMs: number): number {
    if (this.#stopping === null) return Infinity
    const isDone = role.kind !== 'resigned' || role.unackedVoters.length === 0
    if (isDone || nowMs >= this.#stopping.deadlineMs) this.#halt()
    return this.#stopping?.deadlineMs ?? Infinity
  }

  #notifyListener(): boolean {
    return this.#notifier.notify(this.#phase === 'running')
  }

  /** After a write completes, the leader's own durable log counts towards the majority. */
  #onDurable(): void {
    const { state, log } = this.#context
    const { role } = state
    if (role.kind === 'leader' && role.onDurable(log.durableEnd)) {
      log.updateHighWatermark(role.highWatermark)
    }
  }

  #sendRequest<Req, Res>(
    to: Address | null,
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (error: Error | null, response: Res | null) => void,
  ): void {
    const { transport, config, clock } = this.#options
    if (to === null) {
      const error = new ConnectionError(`The receiver of ${api.name} has no known address`)
      clock.after(0, 'raft.no-address', () => this.#runStep(() => done(error, null)))
      return
    }
    this.#context.output(() => {
      transport.send(to, api, version, body, config.requestTimeoutMs, (error, response) =>
        this.#runStep(() => done(error, response)),
      )
    })
  }

  /** An earlier timer is kept, because the poll that it triggers sets the next one. */
  #scheduleTimer(atMs: number): void {
    const { clock } = this.#context
    if (atMs >= this.#timerAtMs) return
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#timerAtMs = atMs
    const delayMs = Math.ceil(Math.max(0, atMs - clock.monoMs()) / TICK_MS) * TICK_MS
    this.#timer = clock.after(delayMs, 'raft.poll', () => {
      this.#timer = null
      this.#timerAtMs = Infinity
      this.#runStep(() => {})
    })
  }

  /** A node that cannot persist votes or records must not acknowledge any, so it stops. */
  #fail(error: Error): void {
    const { state, events } = this.#context
    events.emit('quorum.failed', { epoch: state.epoch, error: error.message })
    if (state.role.kind === 'leader') state.becomeResigned('fault')
    this.#outbox.clear()
    this.#halt()
    this.#options.listener.onFault?.(error)
  }

  #halt(): void {
    if (this.#phase === 'stopped') return
    const { clock, log, state } = this.#context
    this.#phase = 'stopped'
    log.stop()
    this.#feed.close()
    this.#fetchServer.poll(clock.monoMs())
    this.#voterChanges?.poll(clock.monoMs())
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#timer = null
    const stopping = this.#stopping
    this.#stopping = null
    if (stopping !== null) clock.after(0, 'raft.stopped', stopping.done)
    this.#outbox.release(state.durableVersion)
  }
}

/** Storage and data errors stop the node. Any other exception is a bug. */
function isFault(error: unknown): error is KafketteError {
  return (
    error instanceof DiskError ||
    error instanceof WireError ||
    error instanceof CorruptionError ||
    error instanceof CommittedLossError
  )
}
