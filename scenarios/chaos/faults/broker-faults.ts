// The faults that act on brokers. Each method resolves when its fault has ended, with null or with the
// reason why it did not apply.
import { parseDurationMs } from '../../../src/base/duration.ts'
import type { Broker, Cluster } from '../../../fixture/index.ts'
import { AlterOperation, ConfigResourceType } from '../../../src/client/index.ts'
import {
  DEFAULT_MS,
  durationMs,
  type BrokerLog,
  type Firing,
  type InjectorOptions,
} from './firing.ts'
import { diskOptionsOf, isMachineFault, MACHINE_EFFECTS } from './machine-faults.ts'
import { demote } from './replica-sizes.ts'
import { formatMs } from '../format-ms.ts'
import type { RunClock } from '../run-clock.ts'
import type { FaultTiming, MachineFault, NetworkFault, ProcessFault } from '../scenario.ts'
import { leaveUnreplicated } from './unreplicated-records.ts'
import type { HeldRequest } from '../watch/traffic.ts'

/** Limits the wait for other brokers to take over, which they cannot if there are none. */
const TAKEOVER_LIMIT_MS = 5000
const HANDOVER_MS = 400
const CUT_MS = 2000
/** How long a disk fault waits for an operation to affect. */
const DISK_HIT_MS = 10_000

export class BrokerFaults {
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

  async restartInTurn(firing: Firing): Promise<string | null> {
    firing.held?.release()
    let missed: string | null = null
    for (const { id } of this.#cluster.brokers) missed = await this.#stopGently(id, 0, firing)
    return missed
  }

  /** A real broker keeps running for a while after it has given up its leaderships. */
  async #stopGently(id: number, downMs: number, firing: Firing): Promise<string | null> {
    await demote(this.#cluster, id).catch(() => undefined)
    await this.#clock.sleep(HANDOVER_MS)
    return this.inject({ fault: 'stop', target: id, for: downMs }, { ...firing, held: null })
  }

  /** Stopping two of three brokers would also stop the controllers and the commits. */
  async shrinkIsr(fault: FaultTiming, firing: Firing): Promise<string | null> {
    const { admin } = this.#cluster
    const topics = await admin.topics.describeByMetadata([...this.#options.traffic.written])
    const replicas = topics[0]?.partitions[0]?.replicas ?? []
    if (topics.length === 0) return 'the application wrote to no topic'
    if (replicas.length < 3) return 'it requires three replicas'
    const undo: (() => Promise<void>)[] = []
    for (const topic of topics) {
      const resource = { type: ConfigResourceType.TOPIC, name: topic.name }
      const name = 'min.insync.replicas'
      const set = (value: string | null): Promise<void> =>
        admin.configs.alter(resource, [{ name, value, operation: AlterOperation.SET }])
      const before = (await admin.configs.describe(resource)).find((each) => each.name === name)
      await set(`${replicas.length}`)
      undo.push(() => set(before?.value ?? '1'))
    }
    firing.held?.release()
    const log: Firing['log'] = (step, text, broker) => {
      const effect =
        step === 'injected' ? ', which leaves fewer replicas than min.insync.replicas' : ''
      firing.log(step, text + effect, broker)
    }
    const missed = await this.#stopGently(replicas.at(-1) ?? 0, durationMs(fault, DEFAULT_MS), {
      ...firing,
      log,
    })
    for (const restore of undo) await restore()
    return missed
  }

  async inject(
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
    const names = others.map((each) => (each === 'brokers' ? 'other brokers' : each))
    log('injected', `is cut off from the ${names.join(' and the ')}`)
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
      const isOnlyFault = this.#busy.size === 1
      const blocks = await leaveUnreplicated(this.#options, broker.id, { held, isOnlyFault, log })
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
}
