import { messageOf } from '../../../src/base/errors.ts'
import { backoffMs } from '../../../src/client/retry.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import { RecordCache } from '../state/record-cache.ts'
import { AsyncScheduler } from '../task/async-calls.ts'
import type { TaskEnvironment } from '../task/task-environment.ts'
import { checkAsyncOptions, defaultAsyncTimeoutMs } from './async-limits.ts'
import { GlobalTask } from './global-task.ts'
import type { InstanceContext } from './instance-context.ts'
import { PartitionReader } from './partition-reader.ts'
import { isRecoverable, TasksInvalidError } from './recovery.ts'
import { resetOutOfRange } from './source-offsets.ts'
import type { TaskLocations } from './store-locator.ts'
import { StreamsGroup } from './streams-group.ts'
import { SLICE_MS, TaskManager } from './task-manager.ts'
import { tasksOfAssignment } from './task-specs.ts'
import { TopicAdmin, type ApplicationTopics } from './topic-admin.ts'
import { hasPatternSource } from './topic-layout.ts'
import { TopicWatch } from './topic-watch.ts'

const SLOW_COMMIT_MS = 500
const ABORT_TIMEOUT_MS = 5000
const FIRST_STALL_WARNING_MS = 10_000
const STALL_WARNING_INTERVAL_MS = 60_000
const MAX_CLEANUP_INTERVAL_MS = 60_000
const MIN_CHORE_INTERVAL_MS = 10

/**
 * The main loop of an instance, like Java's StreamThread. It awaits only commits. Joining the group
 * and opening tasks happen in the background, so the loop can always be stopped.
 */
export class StreamLoop {
  readonly manager: TaskManager
  readonly global: GlobalTask | null
  /** Null until the first assignment. */
  locations: TaskLocations | null = null
  readonly #context: InstanceContext
  readonly #onRunningChange: (isRunning: boolean) => void
  readonly #admin: TopicAdmin
  readonly #reader: PartitionReader
  readonly #group: StreamsGroup
  #watch: TopicWatch | null = null
  #isJoining = false
  #isRunning = false
  #isStopping = false
  /** The recoveries since the last commit. */
  #failures = 0
  #committedAtMs = monotonicMs()
  // The monotonic times at which each periodic job is due.
  #rejoinAtMs = 0
  #commitAtMs = Infinity
  #purgeAtMs: number
  #cleanupAtMs = 0
  #warnAtMs = monotonicMs() + FIRST_STALL_WARNING_MS

  constructor(context: InstanceContext, onRunningChange: (isRunning: boolean) => void) {
    const { config, plan, reporter, clock } = context
    const { options, deadLetterQueueTopic } = config
    checkAsyncOptions(context)
    const environment: TaskEnvironment = {
      applicationId: config.applicationId,
      cache:
        config.cacheMaxBytes > 0
          ? new RecordCache(config.cacheMaxBytes, deadLetterQueueTopic !== undefined)
          : null,
      repartitionTopics: plan.repartitionTopics,
      timestampExtractor: options.timestampExtractor,
      deserializationExceptionHandler: options.deserializationExceptionHandler,
      processingExceptionHandler: options.processingExceptionHandler,
      productionExceptionHandler: options.productionExceptionHandler,
      deadLetterQueueTopic,
      scheduler: new AsyncScheduler(defaultAsyncTimeoutMs(config), () => context.wake()),
      globalStore: (name) => this.global?.store(name),
      wallMs: () => clock.wallMs(),
      onSkipped: (skipped) => reporter.onSkipped(skipped),
    }
    this.#context = context
    this.#onRunningChange = onRunningChange
    this.#purgeAtMs = monotonicMs() + config.integer('repartition.purge.interval.ms')
    this.#admin = new TopicAdmin(context)
    this.#reader = new PartitionReader(
      context,
      'main.consumer.',
      (partition, offset, truncatedTo) =>
        this.#inBackground(resetOutOfRange(context, this.#reader, partition, offset, truncatedTo)),
    )
    this.#reader.updater.onUpdate(() => this.#checkTopics())
    this.#group = new StreamsGroup(context, this.#reader.cluster, this.#admin.channel.cluster)
    this.manager = new TaskManager(context, environment, this.#reader, this.#group)
    this.global = plan.global === null ? null : new GlobalTask(context, plan.global, environment)
  }

  /** Runs until `stop`, then commits and leaves the group. Rejects with a fatal error. */
  async run(): Promise<void> {
    const { global } = this
    if (global !== null) this.#inBackground(this.#openGlobal(global))
    void this.#group.removeCrashedMember()
    while (!this.#isStopping) {
      try {
        await this.#step()
      } catch (error) {
        if (!isRecoverable(error) || !this.#context.isAlive) throw error
        this.#recover(error)
      }
    }
    try {
      this.#context.throwIfFailed()
      global?.checkpoint()
      await this.manager.commit()
    } catch (error) {
      if (!isRecoverable(error)) throw error
      this.#context.reporter.warn(
        `The last commit failed, so its records will be processed again: ${messageOf(error)}`,
      )
    }
  }

  stop(): void {
    this.#isStopping = true
    this.#context.wake()
  }

  /** Call it after `run` has settled. Aborts whatever is uncommitted, and leaves the group. */
  async shutDown(): Promise<void> {
    this.#isStopping = true
    const aborted = this.manager.collector.close(ABORT_TIMEOUT_MS)
    this.manager.closeAll(true)
    await Promise.all([aborted, this.#group.leave()])
  }

  /** Closes the stores without a checkpoint. Call it after the context has ended. */
  release(): void {
    this.#isStopping = true
    this.manager.collector.release()
    this.manager.closeAll(false)
    try {
      this.global?.close()
    } catch (error) {
      this.#context.reporter.error(`Failed to close the global stores: ${messageOf(error)}`)
    }
  }

  async #step(): Promise<void> {
    const { manager, global } = this
    this.#context.throwIfFailed()
    let hasMore = global?.run(monotonicMs() + SLICE_MS) === true
    let dueMs = global?.nextDueMs ?? Infinity
    if (this.#group.needsRejoin && !this.#isJoining && global?.isRestored !== false) {
      if (monotonicMs() >= this.#rejoinAtMs) return this.#rebalance()
      dueMs = Math.min(dueMs, this.#rejoinAtMs)
    }
    if (manager.restorer.restore(monotonicMs() + SLICE_MS)) hasMore = true
    if (!this.#isJoining && !this.#group.needsRejoin) {
      manager.startRestored()
      if (manager.isAllRunning) this.#setRunning(true)
      if (manager.process(monotonicMs() + SLICE_MS)) hasMore = true
      this.#reader.fetch()
      await this.#commitIfDue()
      dueMs = Math.min(dueMs, manager.nextDueMs, this.#commitAtMs)
    }
    dueMs = Math.min(dueMs, manager.checkpoint(), this.#doChores())
    await this.#context.sleep(hasMore ? 0 : dueMs)
  }

  /** Commits a whole number of intervals after the last commit. An idle instance does not wake up. */
  async #commitIfDue(): Promise<void> {
    const { manager } = this
    const { commitIntervalMs } = this.#context.config
    if (this.#commitAtMs === Infinity && manager.tasks.some(({ needsCommit }) => needsCommit)) {
      const nowMs = monotonicMs()
      const elapsedMs =
        commitIntervalMs === 0 ? 0 : (nowMs - this.#committedAtMs) % commitIntervalMs
      this.#commitAtMs = nowMs - elapsedMs + commitIntervalMs
    }
    if (monotonicMs() >= this.#commitAtMs || manager.isCommitRequested) await this.#commit()
  }

  async #commit(): Promise<void> {
    const { metrics } = this.#context.reporter
    const { commits } = metrics
    const { clock } = this.#context
    // Nothing is fetched during a commit, so nothing else would reveal that a topic was deleted.
    const refresh = (): void => {
      this.#reader.updater.requestUpdate()
      timer = clock.after(SLOW_COMMIT_MS, 'streams.slow-commit', refresh)
    }
    let timer = clock.after(SLOW_COMMIT_MS, 'streams.slow-commit', refresh)
    await this.manager.commit().finally(() => clock.cancel(timer))
    this.#commitAtMs = Infinity
    this.#committedAtMs = monotonicMs()
    if (metrics.commits > commits) this.#failures = 0
  }

  async #rebalance(): Promise<void> {
    this.#setRunning(false)
    await this.#commit()
    this.#context.throwIfFailed()
    if (this.#isStopping) return
    this.#group.needsRejoin = false
    this.#isJoining = true
    this.#inBackground(this.#join().finally(() => (this.#isJoining = false)))
  }

  async #join(): Promise<void> {
    const { config, plan, reporter } = this.#context
    const claims = this.manager.prepareRebalance()
    const layout = this.#prepareTopics()
    // Without patterns, the subscription is known, and the member can join in the meantime.
    const topics = hasPatternSource(plan)
      ? [...(await layout).inputs.values()].flatMap((inputs) => [...inputs.keys()])
      : plan.subtopologies.flatMap(({ sources }) => sources.flatMap((each) => each.topics))
    if (this.#isStopping) return
    // A join cannot be cancelled, so a failure is reported at once but awaited afterwards.
    layout.catch((error: unknown) => {
      if (!isRecoverable(error)) this.#context.fail(error)
    })
    const { partitions, isContinuous, servers } = await this.#group.join({ topics, claims, layout })
    const known = await layout
    if (this.#isStopping) return
    reporter.metrics.rebalances += 1
    const specs = tasksOfAssignment(plan, partitions)
    // The leader may have seen a topic that was created after this member described them.
    const isKnown = partitions.every(({ topic }) => known.topics.has(topic))
    // A static member that restarts gets its old assignment, with the address that it had then.
    const hasMoved =
      servers !== undefined && specs.some(({ id }) => servers[id] !== config.applicationServer)
    if (!isKnown || hasMoved) this.#group.requestRejoin()
    this.locations = {
      localServer: config.applicationServer,
      inputsOf: (subtopology) => known.inputs.get(subtopology) ?? [],
      serverOf: (taskId) => servers?.[taskId],
      isLocal: (taskId) => specs.some(({ id }) => id === taskId),
    }
    this.manager.assign(isKnown ? specs : [], known, isContinuous)
  }

  async #prepareTopics(): Promise<ApplicationTopics> {
    const topics = await this.#admin.prepare()
    this.#watch = new TopicWatch(this.#context.plan, topics, this.#reader)
    this.manager.collector.prefetch([...topics.existingSinks, ...topics.internalTopics.keys()])
    return topics
  }

  async #openGlobal(global: GlobalTask): Promise<void> {
    try {
      await global.open(await this.#admin.prepare())
    } catch (error) {
      if (!isRecoverable(error) || this.#isStopping) throw error
      this.#context.reporter.warn(
        `Failed to open the global stores, and will retry: ${messageOf(error)}`,
      )
      await this.#openGlobal(global)
    }
  }

  #checkTopics(): void {
    try {
      if (this.#isStopping) return
      const change = this.#watch?.findChange() ?? null
      if (change === null) return
      this.#watch = null
      if (change.isLost) throw new TasksInvalidError(`Topic ${change.topic} was deleted`)
      this.#group.requestRejoin()
    } catch (error) {
      this.#context.fail(error)
    }
  }

  #recover(error: unknown): void {
    const { reporter, ports } = this.#context
    reporter.warn(`Discarding uncommitted work and rejoining the group: ${messageOf(error)}`)
    reporter.metrics.recoveries += 1
    this.#setRunning(false)
    this.#context.clearRecoverableFailure()
    this.manager.discard()
    this.#commitAtMs = Infinity
    this.#failures += 1
    const { retryBackoff } = this.#reader.cluster
    this.#rejoinAtMs = monotonicMs() + backoffMs(this.#failures, retryBackoff, ports.random)
    this.#group.needsRejoin = true
  }

  /** Returns when the next chore is due. */
  #doChores(): number {
    const { config, reporter } = this.#context
    const nowMs = monotonicMs()
    if (!this.#isRunning) {
      if (nowMs < this.#warnAtMs) return this.#warnAtMs
      reporter.warn(`Still rebalancing; waiting for ${this.#describeWait()}`)
      this.#warnAtMs = nowMs + STALL_WARNING_INTERVAL_MS
      return this.#warnAtMs
    }
    if (nowMs >= this.#purgeAtMs) {
      const intervalMs = config.integer('repartition.purge.interval.ms')
      this.#purgeAtMs = nowMs + Math.max(intervalMs, MIN_CHORE_INTERVAL_MS)
      void this.#admin.purge(this.manager.purgeableOffsets())
    }
    if (nowMs >= this.#cleanupAtMs) {
      const intervalMs = Math.min(config.integer('state.cleanup.delay.ms'), MAX_CLEANUP_INTERVAL_MS)
      this.#cleanupAtMs = nowMs + Math.max(intervalMs, MIN_CHORE_INTERVAL_MS)
      this.manager.idleDirectories.removeExpired()
    }
    return Math.min(this.#purgeAtMs, this.#cleanupAtMs)
  }

  #describeWait(): string {
    const { manager, global } = this
    const { lastRetry } = this.#context.reporter
    const hint = lastRetry === null ? '' : ` (${lastRetry})`
    if (global?.isRestored === false) return 'the global stores to be restored'
    if (this.#isJoining) {
      return `the brokers, or for other members to rejoin or reach their session timeout${hint}`
    }
    if (!manager.collector.isReady) return `the transaction coordinator${hint}`
    if (manager.isOpening) return 'the committed offsets, which an open transaction can hold back'
    return manager.restorer.describe() ?? 'the serdes to be prepared'
  }

  #setRunning(isRunning: boolean): void {
    if (this.#isRunning === isRunning) return
    this.#isRunning = isRunning
    this.#committedAtMs = monotonicMs()
    this.#warnAtMs = monotonicMs() + FIRST_STALL_WARNING_MS
    this.#onRunningChange(isRunning)
  }

  #inBackground(work: Promise<void>): void {
    work.then(
      () => this.#context.wake(),
      (error: unknown) => this.#context.fail(error),
    )
  }
}
