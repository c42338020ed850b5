import { messageOf } from '../../../src/base/errors.ts'
import { KafkaError } from '../../../src/client/index.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { ConnectError } from '../../api/errors.ts'
import { RebalanceMetrics } from '../../runtime/metrics/rebalance-metrics.ts'
import type { Sampling } from '../../runtime/metrics/sampled-stat.ts'
import { settlesWithin } from '../../runtime/waiting.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ConfigState, RestartRequest } from '../../store/config-state.ts'
import type { KafkaConfigStore } from '../../store/kafka-config-store.ts'
import { stageText, type StageTracker } from '../stage.ts'
import type { AssignedWork } from './assigned-work.ts'
import type { ConfigChanges, ConfigInbox } from './config-inbox.ts'
import type { GroupMembership, RebalanceResult } from './group-membership.ts'
import { AssignmentError } from './group-protocol.ts'
import { RequestQueue } from './request-queue.ts'
import { TickWatchdog } from './tick-watchdog.ts'
import { isNoWork, NO_WORK, type Work } from './work.ts'

/** The backoff after an unexpected error. */
const RETRY_MS = 250
/** Attempts to catch up with the config topic before this worker revokes its own assignment. */
const SYNC_RETRIES = 5
const BACKOFF_DIVISOR = 10
const FLUSH_MS = 5000

/** An interruptible sleep. */
class Sleeper {
  readonly #clock: Clock
  #isWoken = false
  #end: (() => void) | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Ends the current sleep, or skips the next one. */
  wake(): void {
    this.#isWoken = true
    this.#end?.()
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(this.#isWoken ? 0 : ms, 'connect.herder.tick', () => end())
      const end = (): void => {
        this.#clock.cancel(timer)
        this.#end = null
        this.#isWoken = false
        resolve()
      }
      this.#end = end
    })
  }
}

export interface HerderLoopOptions {
  readonly clock: Clock
  readonly stages: StageTracker
  readonly log: WorkerLogger
  readonly configs: KafkaConfigStore
  readonly inbox: ConfigInbox
  readonly membership: GroupMembership
  readonly work: AssignedWork
  /** Also limits the duration of a tick. */
  readonly rebalanceTimeoutMs: number
  readonly syncTimeoutMs: number
  readonly unsyncBackoffMs: number
  readonly maxDelayMs: number
  readonly sampling: Sampling
  /** Called after a rebalance, once the revoked work has stopped. */
  readonly onJoined: () => void
  /** Flushes the statuses of stopped work before a new owner can write its own. */
  readonly flushStatuses: () => Promise<void>
  /** Performs the leader's duties and returns the milliseconds until they are next due. */
  readonly lead: () => Promise<number>
  readonly changeTargets: (names: ReadonlySet<string>) => void
  readonly restart: (request: RestartRequest) => Promise<void>
}

/**
 * The herder's main loop (`tick` in Java's DistributedHerder). Each tick ensures group membership,
 * starts the assigned work once this worker has caught up with the leader's config offset, and
 * serves queued requests.
 */
export class HerderLoop {
  readonly queue: RequestQueue
  readonly rebalances: RebalanceMetrics
  readonly #options: HerderLoopOptions
  readonly #idle: Sleeper
  readonly #stopping: Sleeper
  readonly #watchdog: TickWatchdog
  #config: ConfigState
  #joined: RebalanceResult | null = null
  #isWorkStarted = false
  #isRejoinDue = true
  #canReadConfigs = true
  #syncRetriesLeft = SYNC_RETRIES
  /** Monotonic time of the scheduled rebalance that reassigns lost work. */
  #scheduledMs = Infinity
  #leadAtMs = 0
  #isStopped = false
  #finished: Promise<void> = Promise.resolve()

  constructor(options: HerderLoopOptions) {
    this.#options = options
    this.rebalances = new RebalanceMetrics(options.clock, options.sampling)
    this.#idle = new Sleeper(options.clock)
    this.#stopping = new Sleeper(options.clock)
    this.#watchdog = new TickWatchdog(options.clock, options.rebalanceTimeoutMs, () =>
      this.#onStuck(),
    )
    this.#config = options.configs.state()
    this.queue = new RequestQueue(options.clock, () => this.#idle.wake())
  }

  get joined(): RebalanceResult | null {
    return this.#joined
  }

  /** The config snapshot from which connectors and tasks are started. */
  get config(): ConfigState {
    return this.#config
  }

  /** Whether the current assignment may be about to change. */
  get isRebalanceDue(): boolean {
    if (this.#joined === null || this.#isRejoinDue) return true
    return this.#options.inbox.rebalanceOffset > this.#joined.configOffset
  }

  /** Updates the snapshot to the store's current state, without reading from Kafka. */
  updateSnapshot(): ConfigState {
    this.#config = this.#options.configs.state()
    return this.#config
  }

  start(): void {
    this.#finished = this.#run()
  }

  /** Stops the loop between two steps, abandoning any rebalance in progress. */
  async stop(onWorkStopped?: () => void): Promise<void> {
    const { membership, work } = this.#options
    this.#isStopped = true
    this.#idle.wake()
    this.#stopping.wake()
    // Leaving interrupts a rebalance, which could otherwise wait a long time for other members.
    const left = membership.isJoined ? null : membership.leave('the worker is stopping')
    await this.#finished
    await this.#stopWork(work.running, () => {
      this.queue.close(new ConnectError('Worker is shutting down'))
      onWorkStopped?.()
    })
    await left
    await membership.leave('the worker is stopping')
    membership.close()
  }

  wake(): void {
    this.#idle.wake()
  }

  requestRejoin(): void {
    this.#isRejoinDue = true
    this.#idle.wake()
  }

  /**
   * Handles a config change that requires a rebalance. One that arrives after the work has started
   * is newer than the assignment, even if it has a lower offset because the topic was truncated.
   */
  onRebalanceNeeded(): void {
    if (this.#isWorkStarted) this.#isRejoinDue = true
  }

  /** Stops all work, because this worker may have lost its membership and its assignment. */
  revokeAllWork(): void {
    const { membership, work } = this.#options
    membership.clearAssignment()
    this.requestRejoin()
    // This bypasses the loop, which may be waiting for the unreachable coordinator.
    void work.stop(work.running)
  }

  /** Reads the config topic to its end. Returns false, and marks this worker stale, on timeout. */
  async refresh(): Promise<boolean> {
    const { configs, syncTimeoutMs, log, stages } = this.#options
    try {
      await stages.during('reading to the end of the config topic', () =>
        configs.refresh(syncTimeoutMs),
      )
    } catch (error) {
      const text = `Didn't reach end of config log quickly enough: ${messageOf(error)}`
      log.emit('warning', 'warn', text)
      this.#canReadConfigs = false
      return false
    }
    this.#canReadConfigs = true
    this.#syncRetriesLeft = SYNC_RETRIES
    this.updateSnapshot()
    return true
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      this.#watchdog.start()
      try {
        await this.#tick()
      } catch (error) {
        if (this.#isStopped) return
        if (this.#joined === null && isFatal(error)) {
          // The coordinator rejected the first join, so fail the worker's startup.
          const text = `Failed to join the Connect group: ${messageOf(error)}`
          return this.queue.close(new ConnectError(text, { cause: error }))
        }
        this.#options.log.emit(
          'warning',
          'error',
          `Herder tick failed and will be retried: ${messageOf(error)}`,
        )
        await this.#stopping.sleep(RETRY_MS)
        continue
      } finally {
        this.#watchdog.stop()
      }
      if (!this.#isStopped) await this.#idle.sleep(this.#idleMs())
    }
  }

  async #tick(): Promise<void> {
    const { inbox, restart, clock } = this.#options
    if (!this.#canReadConfigs && !(await this.refresh())) return await this.#backOff()
    await this.#applyChanges()
    if (clock.monoMs() >= this.#scheduledMs) this.#isRejoinDue = true
    if (this.isRebalanceDue) await this.#join()
    if (this.#isStopped || !(await this.#startWork())) return
    await this.#lead()
    await this.queue.runDue(() => !this.#isStopped)
    for (const request of inbox.takeRestarts()) {
      if (!this.#isStopped) await restart(request)
    }
  }

  #idleMs(): number {
    if (this.isRebalanceDue || !this.#canReadConfigs) return 0
    const nowMs = this.#options.clock.monoMs()
    const dueMs = Math.min(this.#scheduledMs, this.#leadAtMs) - nowMs
    return Math.max(0, Math.min(this.queue.waitMs, dueMs))
  }

  async #lead(): Promise<void> {
    const { clock, lead } = this.#options
    this.#leadAtMs = clock.monoMs() + (await lead())
  }

  async #join(): Promise<void> {
    const { membership, work, onJoined, clock, stages } = this.#options
    this.#isRejoinDue = false
    this.#isWorkStarted = false
    this.rebalances.started()
    // The eager protocol revokes everything before a rebalance.
    if (membership.version === 0) await this.#stopWork(work.running)
    let joined: RebalanceResult
    // The coordinator enforces its own rebalance timeout.
    this.#watchdog.stop()
    try {
      joined = await stages.during('ensuring membership in the cluster', () => membership.join())
    } catch (error) {
      this.#isRejoinDue = true
      throw error
    }
    this.#watchdog.start()
    await this.#stopWork(joined.revoked)
    this.#joined = joined
    this.#scheduledMs = joined.delayMs > 0 ? clock.monoMs() + joined.delayMs : Infinity
    this.rebalances.ended()
    onJoined()
  }

  /**
   * Leaves the group when a tick is stuck, like Java's poll timeout. Heartbeats continue in the
   * background, so the other members would otherwise wait for a worker that makes no progress.
   */
  #onStuck(): void {
    const { membership, log, stages, rebalanceTimeoutMs } = this.#options
    if (!membership.isJoined) return
    const text = `This worker is leaving the group because its herder was blocked for longer than rebalance.timeout.ms=${rebalanceTimeoutMs}.`
    log.emit('warning', 'warn', `${text} ${stageText(stages.current)}`)
    void membership.leave('worker poll timeout has expired.')
    this.revokeAllWork()
  }

  /** Returns false if another rebalance is needed first. */
  async #startWork(): Promise<boolean> {
    const { work, membership } = this.#options
    const joined = this.#joined
    if (joined === null) return false
    if (this.#isWorkStarted) return true
    const isBehind = this.#config.offset < joined.configOffset
    if (joined.error !== AssignmentError.NONE || isBehind) {
      // A rejoin that was requested during the rebalance must stay due.
      if (joined.error !== AssignmentError.NONE) this.#isRejoinDue = true
      if (!(await this.refresh())) {
        this.#isRejoinDue = true
        await membership.leave('taking too long to read the log')
        return false
      }
    }
    await this.#applyChanges()
    // A config change since the assignment triggers another rebalance immediately.
    if (this.isRebalanceDue) return false
    work.start(joined.work)
    this.#isWorkStarted = true
    if (isNoWork(joined.revoked)) return true
    // Rejoin, so that the leader can reassign the revoked work.
    this.#isRejoinDue = true
    return false
  }

  async #applyChanges(): Promise<void> {
    const { inbox, changeTargets } = this.#options
    const changes = inbox.takeChanges()
    if (changes.connectors.size + changes.tasks.size + changes.targets.size === 0) return
    this.updateSnapshot()
    await this.#restartChanged(changes)
    changeTargets(changes.targets)
  }

  /** Reconfigured tasks are only stopped here. They start again after the resulting rebalance. */
  async #restartChanged({ connectors, tasks }: ConfigChanges): Promise<void> {
    const { work, stages } = this.#options
    await stages.during(`stopping tasks of ${tasks.size} reconfigured connectors`, () =>
      work.stopTasksOf(tasks),
    )
    const changed = [...connectors].filter((name) => work.has(name))
    await work.stop({ ...NO_WORK, connectors: changed })
    for (const name of changed) {
      if (this.#config.connectors.has(name)) work.startConnector(name).catch(() => undefined)
    }
  }

  /** Backs off for longer each time, and finally stops all work so that others can take it over. */
  async #backOff(): Promise<void> {
    const { membership, work, maxDelayMs, unsyncBackoffMs } = this.#options
    if (membership.version === 0) return await this.#stopping.sleep(unsyncBackoffMs)
    if (this.#syncRetriesLeft > 0) {
      await this.#stopping.sleep(maxDelayMs / BACKOFF_DIVISOR / this.#syncRetriesLeft)
      this.#syncRetriesLeft -= 1
      return
    }
    await this.#stopWork(work.running)
    membership.clearAssignment()
    this.#isRejoinDue = true
    this.#syncRetriesLeft = SYNC_RETRIES
  }

  async #stopWork(stopped: Work, onStopped?: () => void): Promise<void> {
    const { work, flushStatuses, clock, stages } = this.#options
    if (isNoWork(stopped)) return onStopped?.()
    const count = stopped.connectors.length + stopped.tasks.length
    await stages.during(`stopping ${count} connector(s) and task(s)`, () => work.stop(stopped))
    onStopped?.()
    await settlesWithin(clock, FLUSH_MS, flushStatuses())
  }
}

/** Whether the coordinator would reject another join attempt too. */
function isFatal(error: unknown): boolean {
  return error instanceof KafkaError && !error.isRetriable
}
