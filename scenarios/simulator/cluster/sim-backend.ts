import {
  applyFault,
  BACKUP_AGE_MS,
  faultName,
  FAULTS,
  isApplied,
  isMaintenance,
  launch,
  resolveFault,
  runSteps,
  timedObserver,
  type MaybeSteps,
  type InjectionOutcome,
  type Steps,
} from '../../../failures/faults/index.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { EventField, NodeEvent } from '../../../src/ports/events.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { SimWorld } from '../../../src/sim/sim-world.ts'
import type { OperationHistory } from '../history/history.ts'
import type { Fault } from '../plan/fault.ts'
import type { Plan } from '../plan/plan.ts'
import { FaultSchedule } from '../run/fault-schedule.ts'
import { problemOf, type Problem } from '../run/problem.ts'
import type { FiredFault } from '../run/run-result.ts'
import type { Actor, Backend } from '../run/backend.ts'
import { ClusterAdmin } from './cluster-admin.ts'
import type { Holds } from './holds.ts'
import { activeController } from './cluster-metadata.ts'
import { STABLE_BOOTSTRAP } from './sim-addresses.ts'
import { SimCluster } from './sim-cluster.ts'
import { simFaultCluster, type SimFaultCluster } from './sim-fault-cluster.ts'
import { openTransaction, convergenceProblem, healthProblem } from './cluster-health.ts'
import { ADMIN_MACHINE } from '../plan/cluster-nodes.ts'

/** These faults fire inside the step that hit their probe, to interrupt it as early as possible. */
const IMMEDIATE: ReadonlySet<string> = new Set(['crash', 'power-cut', 'power-cut-all'])
const OFFLINE: ReadonlySet<string> = new Set(['partition.offline', 'log-directory.offline'])
/** Maximum number of restarts of a node that exits on its own after healing. */
const REVIVALS = 10
const REVIVAL_MS = 500
/** A node that cannot start because of its disk gets a new disk after this many attempts. */
const REVIVALS_BEFORE_NEW_DISK = 2

/** Injects a plan's faults into a simulated cluster. */
export class SimBackend implements Backend {
  readonly mode = 'sim'
  readonly plan: Plan
  readonly history: OperationHistory
  readonly bootstrap: readonly Address[]
  readonly world: SimWorld
  readonly cluster: SimCluster
  readonly admin: ClusterAdmin
  readonly fired: FiredFault[] = []
  /** Receives each step of a maintenance fault, and the reason why a fault did not apply. */
  onStep: (text: string, isError?: boolean) => void = () => undefined
  readonly schedule: FaultSchedule
  readonly #faults: SimFaultCluster
  readonly #actors = new Map<string, Actor>()
  readonly #removed = new Set<string>()
  readonly #begun = new Set<string>()
  /** The active faults by their undo functions, oldest first. */
  readonly #undos = new Map<() => void, Fault>()
  readonly #undone = new WeakSet<Fault>()
  readonly #revivals = new Map<string, number>()
  /** Nodes with a log directory or replica that stays offline until they restart. */
  readonly #withOffline = new Set<string>()
  /** The number of maintenance faults that are in the middle of their steps. */
  #maintaining = 0
  #isHealed = false

  constructor(plan: Plan, world: SimWorld, history: OperationHistory) {
    const cluster = new SimCluster(world, plan.cluster)
    const hasStableBootstrap = plan.faults.some(({ kind }) =>
      FAULTS[kind].needs.includes('addresses'),
    )
    this.plan = plan
    this.history = history
    this.world = world
    this.cluster = cluster
    this.bootstrap = hasStableBootstrap ? [STABLE_BOOTSTRAP] : cluster.bootstrap
    this.admin = new ClusterAdmin(world.node(ADMIN_MACHINE).ports, this.bootstrap)

    this.#faults = simFaultCluster(cluster, {
      admin: this.admin,
      history,
      topics: plan.topics,
      hasStableBootstrap,
      actors: this.#actors,
      reviveClient: (name) => this.#reviveClient(name),
    })
    this.schedule = new FaultSchedule({
      after: (delayMs, fn) => {
        world.scheduler.after(delayMs * 1000, 'fault', fn)
      },
      fire: (fault, isInStep) => this.#fire(fault, isInStep),
    })
    world.onEvent(({ kind, node }) => {
      if (OFFLINE.has(kind)) this.#withOffline.add(node)
      if (kind === 'log-directory.offline' && this.#isHealed) this.#replaceDiskLater(node)
    })
    cluster.onStop(({ name }) => {
      this.#withOffline.delete(name)
      if (this.#isHealed) this.#reviveLater(name)
    })
  }

  /** See `SimFaultCluster.holds`. */
  get holds(): Holds {
    return this.#faults.holds
  }

  /** The names of the clients that are fault targets. */
  get clients(): readonly string[] {
    return [...this.#actors.keys()]
  }

  /** The faults that have an effect now and can be undone, oldest first. */
  get activeFaults(): readonly FiredFault[] {
    const active = new Set(this.#undos.values())
    return this.fired.filter(({ row, isIdle }) => !isIdle && active.has(row))
  }

  /** The clients that are fault targets. */
  get actors(): readonly Actor[] {
    return [...this.#actors.values()]
  }

  get isHealed(): boolean {
    return this.#isHealed
  }

  nowMs(): number {
    return this.world.scheduler.nowMs
  }

  onEvent(listener: (event: NodeEvent) => void): void {
    this.world.onEvent(listener)
  }

  /** Registers a client as a fault target and starts it. */
  startClient(actor: Actor): void {
    this.#actors.set(actor.name, actor)
    actor.start(this.clientPorts(actor.name))
  }

  /** Ends a client's process and its faults. It is no longer a fault target. */
  removeClient(name: string): void {
    this.#actors.delete(name)
    this.#removed.add(name)
    for (const { row, node } of this.activeFaults) if (node === name) this.undo(row)
    const machine = this.world.node(name)
    if (machine.isUp) machine.crash()
  }

  isRemoved(client: string): boolean {
    return this.#removed.has(client)
  }

  clientPorts(name: string): NodePorts {
    const machine = this.world.node(name)
    if (!this.#begun.has(name)) {
      this.#begun.add(name)
      return machine.ports
    }
    if (machine.isUp) machine.crash()
    return machine.restart()
  }

  /** Schedules the faults relative to now, along with the backups that they need. */
  begin(faults: readonly Fault[]): void {
    this.schedule.begin(faults)
    for (const fault of faults) {
      if (fault.kind === 'stale-disk') this.#planBackup(fault)
    }
  }

  inject(fault: Fault): void {
    this.#fire(fault, false)
  }

  /** Ends an injected fault now, on all of its targets. Does nothing if it has already ended. */
  undo(fault: Fault): void {
    for (const [undo, row] of [...this.#undos]) if (row === fault) undo()
  }

  isUndone(fault: Fault): boolean {
    return this.#undone.has(fault)
  }

  heal(): void {
    this.schedule.end()
    for (const undo of this.#undos.keys()) undo()
    this.#undos.clear()
    this.world.network.healAll()
    for (const { name } of this.cluster.nodes) {
      const { disk } = this.cluster.machine(name)
      disk.repairAll()
      disk.clearFaults()
    }
    this.#faults.corrupted.clear()
    this.#isHealed = true
    for (const { name } of this.cluster.nodes) {
      const machine = this.cluster.machine(name)
      if (machine.isUp && machine.isPaused) machine.resume()
      // A repaired log directory is only reopened by a restart.
      if (this.#withOffline.has(name)) this.cluster.crash(name)
      if (!this.cluster.restart(name)) continue
      if (this.cluster.startFailure(name) !== null) this.#reviveLater(name)
    }
    for (const name of this.#actors.keys()) {
      const machine = this.world.node(name)
      if (machine.isUp && machine.isPaused) machine.resume()
      if (!machine.isUp) this.#reviveClient(name)
    }
    this.#trace('cluster', 'fault.healed', {})
  }

  /** Lets new faults last, although the cluster has been healed. */
  endHealing(): void {
    this.#isHealed = false
  }

  pending(): Problem | null {
    const [topic] = this.lostTopics
    const lost = topic === undefined ? null : `topic ${topic} is no longer in the metadata`
    const busy = this.#maintaining > 0 ? 'a maintenance fault has not ended' : null
    return (
      healthProblem(this.cluster) ??
      problemOf('partitions-recover', lost) ??
      problemOf('cluster-recovers', busy)
    )
  }

  /** Returns why the selected topics have not converged although the clients are idle. */
  convergenceProblem(isSelected?: (topic: string) => boolean): Problem | null {
    return (
      this.pending() ??
      problemOf('cluster-goes-idle', convergenceProblem(this.cluster, isSelected)) ??
      openTransaction(this.cluster)
    )
  }

  /** Nodes that only a new disk could bring back. */
  get unrecoverable(): readonly string[] {
    return this.cluster.nodes
      .filter(
        ({ name }) => !this.cluster.isRunning(name) && this.cluster.startFailure(name) !== null,
      )
      .map(({ name }) => name)
  }

  /** Topics of the plan that are missing from the metadata after healing. */
  get lostTopics(): readonly string[] {
    const image = this.#isHealed ? activeController(this.cluster)?.image : undefined
    if (image === undefined) return []
    const { topics } = this.plan
    return topics.map(({ name }) => name).filter((name) => !image.topicsByName.has(name))
  }

  #fire(fault: Fault, isInStep: boolean): void {
    if (!isInStep || IMMEDIATE.has(fault.kind)) return launch(this.#injectNow(fault))
    // Never re-enter a node in the middle of its step.
    this.world.scheduler.after(0, 'fault', () => launch(this.#injectNow(fault)))
  }

  *#injectNow(fault: Fault): Steps {
    const matches = yield* resolveFault(this.#faults, fault)
    if (matches.length === 0) this.#noteFired(fault, '', true)

    const undos = matches.flatMap((targets) => this.#injectOn(fault, targets) ?? [])
    if (undos.length > 0) this.#undoLater(fault, undos)
  }

  /** A fault that has to wait counts as fired at once, and is undone only after its last step. */
  #injectOn(fault: Fault, targets: readonly string[]): (() => void) | null {
    const { kind } = fault
    const observer = timedObserver(this.#faults, (text) => this.onStep(text))
    let outcome: NonNullable<InjectionOutcome> | undefined
    let isOver = false

    const undo = (): void => {
      isOver = true
      if (outcome !== undefined && isApplied(outcome)) this.#run(fault, outcome.undo?.())
    }
    this.#run(fault, applyFault(this.#faults, fault, targets, observer), (result) => {
      outcome = result
      if (!isApplied(result))
        this.onStep(`${faultName(kind)} had no effect: ${result.missed}`, true)
      if (isOver) undo()
    })

    const isIdle = outcome !== undefined && !isApplied(outcome)
    this.#noteFired(fault, subjectOf(fault, targets), isIdle)
    return isIdle || FAULTS[kind].lasts !== true ? null : undo
  }

  /** Other faults can make the cluster reject a request, or keep it from becoming healthy. */
  #run<T>(fault: Fault, steps: MaybeSteps<T>, done?: (result: T) => void): void {
    const weight = isMaintenance(fault.kind) ? 1 : 0
    this.#maintaining += weight

    runSteps(
      steps,
      (result) => {
        this.#maintaining -= weight
        done?.(result)
      },
      (error) => {
        this.#maintaining -= weight
        if (!(error instanceof KafketteError)) throw error
        if (weight > 0) this.#noteFailed(fault, error)
      },
    )
  }

  /** Maintenance that did not complete must not count as tested. */
  #noteFailed(fault: Fault, { message }: Error): void {
    this.onStep(`The fault ${faultName(fault.kind)} did not finish: ${message}`, true)

    for (const [index, each] of this.fired.entries()) {
      if (each.row === fault) this.fired[index] = { ...each, isIdle: true }
    }
  }

  #undoLater(fault: Fault, undos: readonly (() => void)[]): void {
    const { kind, target, atMs, untilMs } = fault
    const undo = (): void => {
      if (!this.#undos.delete(undo)) return
      this.#undone.add(fault)
      this.#trace('cluster', 'fault.undone', { fault: kind, target })
      for (const each of undos) each()
    }
    this.#undos.set(undo, fault)
    if (untilMs === undefined) return
    this.world.scheduler.after((untilMs - atMs) * 1000, 'fault.undo', undo)
  }

  #noteFired(row: Fault, node: string, isIdle: boolean): void {
    this.fired.push({ row, node, atMs: this.nowMs(), isIdle })
    this.#trace(node === '' ? 'cluster' : node, 'fault.fired', {
      fault: row.kind,
      target: row.target,
      isIdle,
      ...row.params,
    })
  }

  #reviveClient(name: string): void {
    this.#actors.get(name)?.start(this.clientPorts(name))
    // Promises settle only after an event of their own node, so schedule one.
    const { mayAwait, ports } = this.world.node(name)
    if (mayAwait) ports.clock.after(0, 'client.revived', () => undefined)
  }

  #reviveLater(name: string): void {
    const revivals = this.#revivals.get(name) ?? 0
    if (revivals >= REVIVALS) return
    this.#revivals.set(name, revivals + 1)
    this.world.scheduler.after(REVIVAL_MS * 1000, 'fault.revive', () => {
      const { cluster } = this
      if (cluster.isRunning(name)) return
      if (cluster.startFailure(name) !== null && revivals >= REVIVALS_BEFORE_NEW_DISK) {
        if (!this.#mayReplaceDisk()) return
        this.#replaceDisk(name)
      }
      if (cluster.restart(name) && cluster.startFailure(name) !== null) this.#reviveLater(name)
    })
  }

  /** A node keeps running without a failed log directory, so it is stopped to replace the disk. */
  #replaceDiskLater(name: string): void {
    if (!this.#mayReplaceDisk()) return
    this.world.scheduler.after(REVIVAL_MS * 1000, 'fault.replace-disk', () => {
      if (!this.#withOffline.has(name) || !this.cluster.isRunning(name)) return
      this.cluster.crash(name)
      this.#replaceDisk(name)
    })
  }

  #replaceDisk(name: string): void {
    this.#trace(name, 'fault.disk-replaced', {})
    this.cluster.wipe(name)
  }

  /** Unless a fault can have corrupted a disk, a node that rejects its disk has a bug. */
  #mayReplaceDisk(): boolean {
    return this.plan.faults.some(
      ({ kind }) =>
        kind === 'lying-fsync' ||
        kind === 'lose-write' ||
        kind === 'misdirect-write' ||
        kind === 'bit-flip' ||
        kind === 'stale-disk',
    )
  }

  #planBackup(fault: Fault<'stale-disk'>): void {
    const ageMs = fault.params?.ageMs ?? BACKUP_AGE_MS
    this.world.scheduler.after(Math.max(0, fault.atMs - ageMs) * 1000, 'fault.backup', () =>
      this.#faults.backUp(),
    )
  }

  #trace(node: string, kind: string, fields: Readonly<Record<string, EventField>>): void {
    this.world.trace.add(this.world.scheduler.nowUs, node, kind, fields)
  }
}

/** The name under which a trace has the fault. */
function subjectOf({ kind }: Fault, targets: readonly string[]): string {
  if (kind === 'power-cut-all') return 'all'
  return ['topic', 'cluster'].includes(FAULTS[kind].targets) ? 'cluster' : targets.join()
}
