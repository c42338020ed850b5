// The faults that act on the application's processes and group members. Each method resolves when its
// fault has ended, with null or with the reason why it did not apply.
import {
  BURST_RECORDS,
  DEFAULT_MS,
  durationMs,
  type Firing,
  type InjectorOptions,
} from './firing.ts'
import type { Instance } from '../app/instance.ts'
import { commandOf } from '../scenario-fields.ts'
import type { FaultTiming, ProcessFault } from '../scenario.ts'

const BURST_FETCH_MS = 2000
/** The default `terminationGracePeriodSeconds` of Kubernetes. */
const GRACE_MS = 30_000
/** Limits the wait for other instances to take over partitions. */
const TAKEOVER_MS = 15_000
const REJOIN_MS = 5000

export class AppFaults {
  readonly #options: InjectorOptions
  /** The instance that `scale-out` last added. */
  #extra: Instance | undefined

  constructor(options: InjectorOptions) {
    this.#options = options
  }

  async rebalance(fault: FaultTiming, { held, log }: Firing): Promise<string | null> {
    const { environment, clock } = this.#options
    if ((await environment.evictMembers()) === 0) return 'no group had members'
    log('injected', "The application's consumers are removed from their group")
    held?.release()
    // The next fault would otherwise miss a consumer that has not noticed its eviction yet.
    await clock.until(this.#rejoinMs(fault), async () => (await environment.members()).length > 0)
    return null
  }

  async signal(fault: ProcessFault, firing: Firing): Promise<string | null> {
    const { supervisor } = this.#options
    const { held } = firing
    const sender = held === null ? undefined : await supervisor.tracker.ownerOf(held.clientPort)
    const instance = sender ?? supervisor.instances[0]
    if (fault.kind !== undefined && held === null) await this.#load(instance)
    if (instance?.isAvailable !== true) return 'the application was not running'
    instance.isClaimed = true
    if (fault.fault === 'pause') await this.#pause(instance, fault, firing)
    else await this.#restart(instance, fault, firing)
    instance.isClaimed = false
    return null
  }

  async rollingRestart(fault: ProcessFault, firing: Firing): Promise<string | null> {
    const { supervisor, catchUp } = this.#options
    if (supervisor.instances.length < 2) return 'it requires --instances 2 or more'
    for (const instance of [...supervisor.instances]) {
      await this.#load(instance)
      if (!instance.isAvailable) continue
      instance.isClaimed = true
      await this.#restart(instance, fault, firing)
      instance.isClaimed = false
      // Restarting the next instance could repair the stall.
      if (await catchUp?.wait()) break
    }
    return null
  }

  async scaleOut({ log }: Firing): Promise<string | null> {
    const { supervisor, scenario, clock } = this.#options
    const obstacle = this.#findScalingObstacle()
    if (obstacle !== null) return obstacle
    const instance = await supervisor.add()
    instance.isExtra = instance.isOnTrial = instance.isClaimed = true
    if (!(await supervisor.waitFor(instance, () => supervisor.tracker.isReady(instance)))) {
      const goal = scenario.workload === undefined ? 'join a group' : 'listen on its PORT'
      await supervisor.remove(instance, 0, `another instance did not ${goal} within the timeout`)
    }
    if (instance.removal !== null) return instance.removal
    instance.isOnTrial = instance.isClaimed = false
    this.#extra = instance
    log('injected', `Instance ${instance.number} has started`)
    // A cooperative rebalance revokes partitions only after the new member has joined.
    await clock.until(TAKEOVER_MS, () => this.#hasItsShare(instance))
    return null
  }

  async scaleIn({ log }: Firing): Promise<string | null> {
    const { supervisor, warn } = this.#options
    const instance = this.#extra
    this.#extra = undefined
    if (instance === undefined) return 'no instance had been added'
    if (instance.removal !== null) {
      warn(`Instance ${instance.number} was removed early, because ${instance.removal}`)
      return instance.removal
    }
    await this.#load(instance)
    instance.isClaimed = true
    log('injected', `Instance ${instance.number} gets SIGTERM, and is removed`)
    await supervisor.remove(instance, this.#graceMs(), 'the application was scaled in')
    return null
  }

  /** Kills every instance. Returns false if one of them is down or has another fault. */
  async killAll(firing: Firing, reason: string): Promise<boolean> {
    const victims = [...this.#options.supervisor.instances]
    if (!victims.every(({ isAvailable }) => isAvailable)) return false
    const kill = async (instance: Instance): Promise<void> => {
      instance.isClaimed = true
      await this.#restart(instance, { fault: 'kill' }, firing, reason)
      instance.isClaimed = false
    }
    await Promise.all(victims.map(kill))
    return true
  }

  /** Also true if the instance can expect no partitions. */
  async #hasItsShare({ memberIds, removal }: Instance): Promise<boolean> {
    if (memberIds.size === 0 || removal !== null) return true
    const { environment, feed } = this.#options
    const owners = (await environment.members()).filter(({ hasPartitions }) => hasPartitions)
    const partitions = new Set(feed?.items.map(({ partition }) => partition)).size
    return owners.length >= partitions || owners.some(({ memberId }) => memberIds.has(memberId))
  }

  /** Unless the user asks for instances, an application that looks like a singleton runs alone. */
  #findScalingObstacle(): string | null {
    const { scenario, supervisor, outputs, traffic } = this.#options
    const instances = commandOf(scenario)?.instances
    if (instances === 1) return 'the application is declared to run as one instance'
    if (process.platform === 'win32') return 'Windows does not show which instance sent a request'
    if (!supervisor.tracker.seesReadiness) {
      return `the application ${scenario.workload === undefined ? 'is not in a group' : 'does not listen on PORT'}`
    }
    if (scenario.workload !== undefined) return null
    if (instances !== undefined || traffic.use.isTransactional) return null
    const isStateful = outputs.targets.some(
      ({ isFinal, isSink, comparison }) =>
        !isSink && (isFinal || comparison.guarantee === 'exactly-once'),
    )
    return isStateful ? 'without transactions, it requires --instances 2 or more' : null
  }

  /** Gives the application records to work on when the signal arrives. */
  async #load(instance: Instance | undefined): Promise<void> {
    const { source, progress, clock, supervisor } = this.#options
    if (instance === undefined) return
    await supervisor.waitFor(
      instance,
      async () => instance.isAvailable && supervisor.tracker.isReady(instance),
    )
    await source?.burst(BURST_RECORDS)
    const last = source?.items.at(-1)
    if (last === undefined || last.partition < 0) return
    await clock.until(BURST_FETCH_MS, () => (progress.update(), progress.isFetched(last)))
  }

  async #pause(instance: Instance, fault: ProcessFault, { held, log }: Firing): Promise<void> {
    const { supervisor, environment, clock, catchUp } = this.#options
    const name = supervisor.nameOf(instance)
    const hasOthers = supervisor.instances.length > 1
    instance.app.signal('SIGSTOP')
    log('injected', `${name} is paused${fault.evict === true ? ', and its session expires' : ''}`)
    const isKept = (id: string): boolean => hasOthers && !instance.memberIds.has(id)
    const evicted = fault.evict === true ? await environment.evictMembers(isKept) : 0
    await clock.sleep(durationMs(fault, DEFAULT_MS))
    if (evicted > 0 && hasOthers) await catchUp?.waitAtMost(TAKEOVER_MS)
    log('undone', `${name} resumes`)
    instance.app.signal('SIGCONT')
    held?.release()
    if (evicted === 0) return
    await clock.until(this.#rejoinMs(fault), async () =>
      (await environment.members()).some(({ memberId }) => !isKept(memberId)),
    )
  }

  async #restart(
    instance: Instance,
    fault: ProcessFault,
    firing: Firing,
    reason = '',
  ): Promise<void> {
    const { supervisor, traffic, clock, timeoutMs } = this.#options
    const { held, log } = firing
    const name = supervisor.nameOf(instance)
    const isKill = fault.fault === 'kill'
    log('injected', `${name} ${isKill ? 'is killed' : 'gets SIGTERM'}${reason}`)
    if (!isKill) held?.release()
    await supervisor.end(
      instance,
      isKill ? 0 : fault.kind === undefined ? timeoutMs : this.#graceMs(),
    )
    traffic.dropHeld()
    await supervisor.expireSessions()
    await clock.sleep(durationMs(fault, 0))
    log('undone', `${name} restarts`)
    await supervisor.restart(instance)
  }

  /** After a fault with a kind, the wait for the application continues with progress reports. */
  #rejoinMs({ kind }: FaultTiming): number {
    return kind === undefined ? this.#options.timeoutMs : REJOIN_MS
  }

  #graceMs(): number {
    return Math.min(GRACE_MS, this.#options.timeoutMs)
  }
}
