import { parseDurationMs } from '../src/base/duration.ts'
import type { Broker, Cluster, Fault } from '../fixture/index.ts'
import { KafketteError, messageOf } from '../src/base/errors.ts'
import { describePosition } from './delivery.ts'
import type { InputFeed } from './input-feed.ts'
import { diskOptionsOf, isMachineFault, MACHINE_EFFECTS } from './machine-faults.ts'
import {
  hasCaughtUp,
  hasUnreplicatedTail,
  readReplicaSizes,
  restoreLeaderships,
} from './replica-sizes.ts'
import type { FaultStep } from './report.ts'
import { formatMs, type RunClock } from './run-clock.ts'
import type {
  CustomFault,
  FaultTiming,
  MachineFault,
  NetworkFault,
  ProcessFault,
  RequestFault,
  RunContext,
  ScheduledFault,
} from './scenario.ts'
import type { RunEnvironment } from './environment.ts'
import type { Supervisor } from './supervisor.ts'
import type { HeldRequest, Traffic } from './traffic.ts'

const UNREPLICATED_MS = 300
const UNREPLICATED_ATTEMPTS = 3
/** Longer than the default `replica.fetch.wait.max.ms`. */
const PARKED_FETCH_MS = 700
/** Limits the wait for other brokers to take over, which they cannot if there are none. */
const TAKEOVER_LIMIT_MS = 5000
const CUT_MS = 2000
const DEFAULT_MS = 1000
/** How long a disk fault waits for an operation to affect. */
const DISK_HIT_MS = 10_000

export interface InjectorOptions {
  readonly environment: RunEnvironment
  readonly run: RunContext
  readonly clock: RunClock
  readonly traffic: Traffic
  readonly supervisor: Supervisor
  readonly feed: InputFeed | null
  readonly timeoutMs: number
}

/** One firing of a fault. */
export interface Firing {
  readonly number: number
  readonly held: HeldRequest | null
  /** Reports an action. The first call marks the fault as fired. */
  readonly log: (step: FaultStep, text: string, broker?: number) => void
}

/** Like `Firing.log`, for a text that continues "Broker 2". */
type BrokerLog = (step: FaultStep, text: string) => void

/** Applies faults to the cluster and the application, and undoes them. */
export class FaultInjector {
  readonly #options: InjectorOptions
  readonly #clock: RunClock
  readonly #cluster: Cluster
  /** The brokers that a fault is affecting. */
  readonly #busy = new Set<Broker>()

  constructor(options: InjectorOptions) {
    this.#options = options
    this.#clock = options.clock
    this.#cluster = options.environment.cluster
  }

  /** Resolves when the fault has ended, with null or with the reason why it did not apply. */
  async inject(fault: ScheduledFault, firing: Firing): Promise<string | null> {
    if (isMachineFault(fault)) return this.#onBroker(fault, firing)
    switch (fault.fault) {
      case 'kill':
      case 'stop':
      case 'pause':
        return fault.target === 'app' ? this.#onApp(fault, firing) : this.#onBroker(fault, firing)
      case 'cut':
        return this.#onBroker(fault, firing)
      case 'lost-request':
      case 'lost-response':
      case 'delay':
        return this.#onRequest(fault, firing)
      case 'rebalance':
        if ((await this.#options.environment.evictMembers()) === 0) return 'no group had members'
        firing.log('injected', "The application's consumers are removed from their group")
        await this.#awaitRejoin(firing.held)
        return null
      case 'aborted-input': {
        const copy = (await this.#options.feed?.abortNext(firing.number)) ?? null
        if (copy === null) return 'no input record was left'
        firing.log(
          'injected',
          `A transaction is aborted after it wrote to ${describePosition(copy)}`,
        )
        return null
      }
      default:
        return this.#custom(fault, firing)
    }
  }

  async #onRequest(fault: RequestFault, { held, log }: Firing): Promise<null> {
    if (held === null) return null
    const what = `${held.api} ${fault.after === undefined ? 'request' : 'response'}`
    if (fault.fault === 'delay') {
      log(
        'injected',
        `The ${what} is delayed by ${formatMs(durationMs(fault, DEFAULT_MS))}`,
        held.broker,
      )
      await this.#clock.within(durationMs(fault, DEFAULT_MS), held.ended)
    } else {
      log(
        'injected',
        `The connection to broker ${held.broker} breaks, and the ${what} is lost`,
        held.broker,
      )
      held.drop()
    }
    return null
  }

  async #onApp(fault: ProcessFault, { held, log }: Firing): Promise<string | null> {
    const { supervisor, environment, traffic, timeoutMs } = this.#options
    const app = supervisor.process
    if (app === null) return 'the application was not running'
    if (fault.fault === 'pause') {
      app.signal('SIGSTOP')
      log(
        'injected',
        `The application is paused${fault.evict === true ? ', and its session expires' : ''}`,
      )
      const evicted = fault.evict === true ? await environment.evictMembers() : 0
      await this.#clock.sleep(durationMs(fault, DEFAULT_MS))
      log('undone', 'The application resumes')
      app.signal('SIGCONT')
      if (evicted > 0) await this.#awaitRejoin(held)
      return null
    }
    log(
      'injected',
      fault.fault === 'kill' ? 'The application is killed' : 'The application gets SIGTERM',
    )
    if (fault.fault === 'stop') held?.release()
    await app.stop(fault.fault === 'kill' ? 0 : timeoutMs)
    traffic.dropHeld()
    await this.#clock.until(timeoutMs, () => environment.expireSessions())
    await this.#clock.sleep(durationMs(fault, 0))
    log('undone', 'The application restarts')
    await supervisor.restart()
    return null
  }

  async #onBroker(
    fault: ProcessFault | NetworkFault | MachineFault,
    firing: Firing,
  ): Promise<string | null> {
    const { environment, timeoutMs } = this.#options
    const target = fault.target ?? firing.held?.broker ?? -1
    const broker = await environment.findBroker(target)
    if (broker === undefined) return `no broker matched ${JSON.stringify(target)}`
    if (this.#busy.has(broker) || !broker.isResponsive) {
      return `another fault was affecting broker ${broker.id}`
    }
    this.#busy.add(broker)
    const log: BrokerLog = (step, text) =>
      firing.log(step, `Broker ${broker.id} ${text}`, broker.id)
    let missed: string | null = null
    if (isMachineFault(fault)) missed = await this.#onMachine(fault, broker, firing.held, log)
    else if (fault.fault === 'cut') await this.#cut(fault, broker, firing.held, log)
    else await this.#takeDown(fault, broker, firing.held, log)
    this.#busy.delete(broker)
    // The next fault must not hit a cluster that is still short of a replica.
    if (this.#busy.size === 0) await this.#clock.until(timeoutMs, () => environment.isStable())
    return missed
  }

  async #onMachine(
    fault: MachineFault,
    broker: Broker,
    held: HeldRequest | null,
    log: BrokerLog,
  ): Promise<string | null> {
    const effect = MACHINE_EFFECTS[fault.fault]
    const disk = fault.fault === 'clock-skew' ? null : diskOptionsOf(fault)
    const active =
      fault.fault === 'clock-skew'
        ? this.#cluster.clock.skew(broker.id, fault.params.ms)
        : this.#cluster.diskFault({ ...disk, broker: broker.id, optional: true })
    held?.release()
    if ('hits' in active && !(await this.#clock.until(DISK_HIT_MS, () => active.hits > 0))) {
      active.remove()
      return `it affected no disk operation of broker ${broker.id} within ${formatMs(DISK_HIT_MS)}`
    }
    log('injected', `has ${effect}`)
    await this.#clock.sleep(durationMs(fault, DEFAULT_MS))
    active.remove()
    // As in Apache Kafka, a log directory that has failed stays offline until a restart.
    const restarts = disk?.full === true || disk?.fails !== undefined || !broker.isRunning
    log('undone', `no longer has ${effect}${restarts ? ', and restarts' : ''}`)
    if (restarts) await broker.restart()
    return null
  }

  async #cut(
    fault: NetworkFault,
    { id }: Broker,
    held: HeldRequest | null,
    log: BrokerLog,
  ): Promise<void> {
    const { peers = 'all' } = fault
    const others = peers === 'all' ? ['clients', 'brokers'] : [peers]
    const cut = this.#cluster.cut({ between: [id, others], optional: true })
    log(
      'injected',
      `is cut off from the ${others.join(' and the ').replace('brokers', 'other brokers')}`,
    )
    held?.release()
    await this.#clock.sleep(durationMs(fault, CUT_MS))
    cut.remove()
    log('undone', 'is reconnected')
  }

  async #takeDown(
    fault: ProcessFault,
    broker: Broker,
    held: HeldRequest | null,
    log: BrokerLog,
  ): Promise<void> {
    if (fault.unreplicated === true) {
      const blocks = await this.#leaveUnreplicated(broker, held, log)
      log('injected', 'is killed')
      await broker.kill()
      for (const block of blocks) block.remove()
    } else {
      log('injected', { kill: 'is killed', stop: 'shuts down', pause: 'is paused' }[fault.fault])
      await broker[fault.fault]()
      // A paused broker keeps its connections.
      if (fault.fault === 'pause') held?.release()
      else held?.drop()
    }
    if (fault.for !== undefined) await this.#clock.sleep(parseDurationMs(fault.for))
    else await this.#clock.until(TAKEOVER_LIMIT_MS, () => this.#options.environment.isStable())
    log('undone', fault.fault === 'pause' ? 'resumes' : 'restarts')
    await (fault.fault === 'pause' ? broker.resume() : broker.start())
  }

  /** Blocks replication, and starts again if the broker receives no records that it could lose. */
  async #leaveUnreplicated(
    broker: Broker,
    held: HeldRequest | null,
    log: BrokerLog,
  ): Promise<readonly Fault[]> {
    const read = (): ReturnType<typeof readReplicaSizes> =>
      readReplicaSizes(this.#cluster, broker.id)
    // A broker that leads nothing would have no records to lose.
    // Another fault may prevent the move, which must not end the run.
    if (held === null && this.#busy.size === 1) {
      await restoreLeaderships(this.#cluster, broker.id).catch(() => undefined)
    }
    for (let attempt = 1; ; attempt += 1) {
      log('replication-blocked', 'can no longer replicate')
      const blocks = await this.#blockReplication(broker)
      held?.release()
      await this.#clock.sleep(UNREPLICATED_MS)
      // The write to lose is the held request, which cannot be repeated.
      if (held !== null || attempt === UNREPLICATED_ATTEMPTS) return blocks
      // Another fault may keep a broker from responding.
      const sizes = await this.#clock.within(
        DEFAULT_MS,
        read().catch(() => undefined),
      )
      if (sizes === undefined || sizes.size === 0) return blocks
      if (hasUnreplicatedTail([...sizes.values()])) return blocks
      log('replication-restored', 'has no records to lose yet, and replicates again')
      for (const block of blocks) block.remove()
      await this.#clock.until(TAKEOVER_LIMIT_MS, async () => hasCaughtUp(sizes, await read()))
    }
  }

  /**
   * Internal topics keep replicating. Otherwise a broker that is also the coordinator would lose the
   * offset commit together with the record, and the redelivery would hide the loss.
   */
  async #blockReplication({ id }: Broker): Promise<readonly Fault[]> {
    const cluster = this.#cluster
    const blocks = (await cluster.admin.listTopics()).map(({ name }) =>
      cluster.fault({
        api: 'Fetch',
        from: 'brokers',
        broker: id,
        topic: name,
        error: 'NOT_LEADER_OR_FOLLOWER',
        // The leader still learns the followers' positions, and acknowledges what they already have.
        applied: true,
        times: Infinity,
        optional: true,
      }),
    )
    // A fetch that is already waiting at the leader would still return new records.
    const followers = cluster.brokers.filter((each) => each.id !== id && each.isResponsive)
    await this.#clock.until(PARKED_FETCH_MS, () => {
      const clients = blocks.flatMap(({ requests }) => requests.map(({ clientId }) => clientId))
      return new Set(clients).size >= followers.length
    })
    return blocks
  }

  async #custom(fault: CustomFault, { held, log }: Firing): Promise<null> {
    const { run, timeoutMs } = this.#options
    const wait = <T>(result: T): Promise<Awaited<T>> =>
      this.#clock.noteIfLate(timeoutMs, `fault "${fault.name}"`, result, run.log)
    try {
      log('injected', fault.name)
      const undo = await wait(fault.fault(this.#cluster, run))
      held?.release()
      await this.#clock.sleep(durationMs(fault, typeof undo === 'function' ? DEFAULT_MS : 0))
      if (typeof undo === 'function') await wait(undo())
      return null
    } catch (error) {
      const text = `the fault "${fault.name}" threw: ${messageOf(error)}`
      throw new KafketteError('FAULT_HOOK', text, { cause: error })
    }
  }

  /** The next fault would otherwise miss a consumer that has not noticed its eviction yet. */
  async #awaitRejoin(held: HeldRequest | null): Promise<void> {
    const { environment, timeoutMs } = this.#options
    held?.release()
    await this.#clock.until(timeoutMs, async () => (await environment.members()).length > 0)
  }
}

function durationMs(fault: FaultTiming, defaultMs: number): number {
  return parseDurationMs(fault.for ?? defaultMs)
}
