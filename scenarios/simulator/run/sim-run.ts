import { invariantCode } from '../invariants.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import type { CheckOutcome } from '../checks/history-check.ts'
import { checkHistory } from '../checks/index.ts'
import { OperationHistory } from '../history/history.ts'
import { hasTransactions } from '../plan/client-names.ts'
import { budgetOf, type FaultBudget } from '../plan/fault-budget.ts'
import type { Plan } from '../plan/plan.ts'
import type { WorkloadPlan } from '../plan/workload-plan.ts'
import type { EventProbe } from '../probes/index.ts'
import { SimBackend } from '../cluster/sim-backend.ts'
import { createStateChecks } from '../state/create-state-checks.ts'
import type { CheckedCluster } from '../state/state-check.ts'
import { createActors, type CreateActorsContext } from '../workload/create-actors.ts'
import { FinalReader, finalReadersOf } from '../workload/consumer/final-reader.ts'
import { VerificationProduce } from '../workload/producer/verification-produce.ts'
import { ClientProgress } from './client-progress.ts'
import { isCopier, isMember, isSource, isWriter, usesPromises } from './client-roles.ts'
import { asHarness, harnessErrorOf } from './harness-error.ts'
import { traceEntry } from './history-trace.ts'
import { ProbeCounter } from './probe-counter.ts'
import { problemOf, type Problem } from './problem.ts'
import type { RunResult } from './run-result.ts'
import type { Actor } from './backend.ts'
import { StateWatch } from './state-watch.ts'
import { finalVerdict, type Ending } from './verdict.ts'

const SETUP_LIMIT_MS = 30_000
const WARM_UP_LIMIT_MS = 20_000
/** Long enough for a stopping client's requests to time out. */
const STOP_LIMIT_MS = 30_000
/** How long the cluster must stay healthy to count as recovered. */
const STABLE_MS = 300
const POLL_MS = 20
/** Consumers that are still making progress get this multiple of `healLimitMs`. */
const ARRIVAL_LIMITS = 5
/** How long the idle cluster is observed, and the limit on events per node and second. */
const IDLE_MS = 500
const STORM_EVENTS_PER_SECOND = 500

const UNSTABLE: Problem = {
  invariant: 'partitions-recover',
  reason: 'the cluster does not stay healthy',
}

/** A request to advance the simulation until a condition holds or a time limit passes. */
export interface SimulationWait {
  readonly until: () => boolean
  readonly limitMs: number
}

type Steps<T> = Generator<SimulationWait, T, boolean>

export interface SimRunOptions {
  readonly probes: readonly EventProbe[]
  /** Continues after a violation, to see which other invariants detect it. */
  readonly keepGoing: boolean
  readonly onEvent: ((event: NodeEvent) => void) | null
  /** Called as each phase begins. */
  readonly onPhase?: (phase: string) => void
  readonly createKafkajs?: CreateActorsContext['createKafkajs']
}

/** One simulated run of a plan. The caller advances the simulation as `steps` requests. */
export class SimRun {
  readonly world: SimWorld
  readonly backend: SimBackend
  readonly history: OperationHistory
  readonly plan: Plan
  readonly #options: SimRunOptions
  readonly #budget: FaultBudget
  readonly #watch: StateWatch
  readonly #probes: ProbeCounter
  readonly #progress: ClientProgress
  readonly #context: CreateActorsContext
  readonly #clients: { readonly plan: WorkloadPlan; readonly actor: Actor }[] = []
  #isFinalReadComplete = false
  readonly #times: { chaosAtMs?: number; healedAtMs?: number; membersStoppedAtMs?: number } = {}

  constructor(plan: Plan, options: SimRunOptions) {
    this.plan = plan
    this.#options = options
    this.#budget = budgetOf(plan)
    this.world = worldOf(plan)
    const { world } = this
    const nowMs = (): number => world.scheduler.nowMs
    this.history = new OperationHistory(nowMs)
    this.backend = new SimBackend(plan, world, this.history)
    this.#watch = new StateWatch(nowMs)
    this.#probes = new ProbeCounter(options.probes, (name) => this.backend.schedule.onProbe(name))
    this.#progress = new ClientProgress(plan.workload)
    this.#context = {
      history: this.history,
      bootstrap: this.backend.bootstrap,
      random: world.random('workload'),
      createKafkajs: options.createKafkajs,
    }
    this.#connect()
  }

  *steps(): Steps<RunResult> {
    let ending: Ending | null = null
    for (const [name, phase] of this.#phases()) {
      this.#trace('run.phase', { phase: name })
      this.#options.onPhase?.(name)
      ending = this.#brokenInvariant() ?? (yield* phase()) ?? this.#brokenInvariant()
      if (ending !== null) break
    }
    if (ending?.verdict === 'fail' && !this.#options.keepGoing) return this.result(ending, [])
    const outcomes = asHarness(() =>
      checkHistory({
        plan: this.plan,
        entries: this.history.entries,
        budget: this.#budget,
        isFinalReadComplete: this.#isFinalReadComplete,
        ...this.#times,
      }),
    )
    return this.result(
      this.#firstViolation() ?? finalVerdict(ending, outcomes, this.#nowMs()),
      outcomes,
    )
  }

  result(
    { verdict, invariant, reason, atMs }: Ending,
    outcomes: readonly CheckOutcome[],
  ): RunResult {
    this.#trace('run.ended', { verdict, invariant: invariant && invariantCode(invariant) })
    const { world, backend, history } = this
    return {
      plan: this.plan,
      verdict,
      invariant,
      reason,
      broken: this.#allBroken(verdict === 'harness-error' ? null : invariant, outcomes),
      atMs,
      virtualMs: this.#nowMs(),
      eventsRun: world.scheduler.eventsRun,
      traceHash: world.trace.hash(),
      outcomes,
      evaluated: this.#evaluated(outcomes),
      probes: this.#probes.counts(),
      fired: backend.fired,
      history: history.entries,
      isFinalReadComplete: this.#isFinalReadComplete,
    }
  }

  #connect(): void {
    const { world, backend, history } = this
    const { cluster } = backend
    const watch = this.#watch
    const keepsSynced = this.plan.faults.every(
      ({ kind }) => kind !== 'lying-fsync' && kind !== 'wipe-disk',
    )
    const state: CheckedCluster = {
      nowMs: () => this.#nowMs(),
      nodes: cluster.views,
      budget: this.#budget,
      readFile: (nodeId, path, position, length) => cluster.written(nodeId, path, position, length),
      withoutDiskFaults: (nodeId, read) => cluster.machineOf(nodeId).disk.withoutFaults(read),
      initialVoters: cluster.initialVoters,
      directoryId: (nodeId) => cluster.directoryId(nodeId),
      onProbe: (kind) =>
        this.#probes.onEvent({ atMs: this.#nowMs(), node: 'run', kind, fields: {} }),
      ...(keepsSynced && {
        durableValue: (nodeId: number, key: string) =>
          cluster.machineOf(nodeId).store.durableValues.get(key),
      }),
    }
    watch.use(createStateChecks(state, watch))
    const { onEvent } = this.#options
    world.onEvent((event) => {
      try {
        watch.onEvent(event)
        onEvent?.(event)
      } catch (error) {
        throw harnessErrorOf(error)
      }
      this.#probes.onEvent(event)
    })
    world.afterStep((node) => {
      const view = node === null ? undefined : cluster.viewsByName.get(node)
      try {
        watch.afterStep(view ?? null)
      } catch (error) {
        throw harnessErrorOf(error)
      }
    })
    cluster.onStart((view, _node, losses) => asHarness(() => watch.onStart(view, losses)))
    history.onEntry((entry) => {
      traceEntry(world.trace, world.scheduler.nowUs, entry)
      this.#progress.onEntry(entry)
      asHarness(() => watch.onHistory(entry))
    })
  }

  #phases(): readonly (readonly [string, () => Steps<Ending | null>])[] {
    return [
      ['setup', () => this.#setUp()],
      ['warm-up', () => this.#warmUp()],
      ['chaos', () => this.#chaos()],
      ['heal', () => this.#heal()],
      ['quiesce', () => this.#quiesce()],
      ['verification', () => this.#verify()],
      ['final-reads', () => this.#readAll()],
      ['rest', () => this.#rest()],
    ]
  }

  *#setUp(): Steps<Ending | null> {
    const { backend } = this
    backend.cluster.start()
    const notUp = yield* this.#settled(SETUP_LIMIT_MS, 0, () => backend.pending())
    if (notUp !== null) return this.#stuck(notUp, 'the cluster did not start: ')
    let missing = this.plan.topics.length
    for (const topic of this.plan.topics) {
      backend.admin.ensureTopic(topic, () => {
        missing -= 1
      })
    }
    const areMade = yield* this.#wait(() => missing === 0, SETUP_LIMIT_MS)
    if (!areMade)
      return this.#stuck({
        invariant: 'requests-complete',
        reason: 'the topics could not be created',
      })
    const unhealthy = yield* this.#settled(SETUP_LIMIT_MS, 0, () => backend.pending())
    if (unhealthy !== null) return this.#stuck(unhealthy, 'the topics did not become ready: ')
    for (const plan of this.plan.workload) {
      for (const actor of createActors(plan, this.#context)) {
        this.#clients.push({ plan, actor })
        if (usesPromises(plan)) this.world.node(actor.name).mayAwait = true
        backend.startClient(actor)
      }
    }
    return null
  }

  *#warmUp(): Steps<Ending | null> {
    const isWarm = (): boolean => this.#progress.silentProducer() === null
    if (yield* this.#wait(isWarm, WARM_UP_LIMIT_MS)) return null
    const reason = `no record of producer ${this.#progress.silentProducer()} was acknowledged`
    return this.#stuck({ invariant: 'requests-complete', reason })
  }

  *#chaos(): Steps<Ending | null> {
    this.#times.chaosAtMs = this.#nowMs()
    this.backend.begin(this.plan.faults)
    yield* this.#wait(() => false, this.plan.chaosMs)
    return null
  }

  *#heal(): Steps<Ending | null> {
    const { backend } = this
    backend.heal()
    for (const { actor } of this.#clients) actor.calm?.()
    const reason = yield* this.#settled(this.plan.healLimitMs, STABLE_MS, () => backend.pending())
    this.#times.healedAtMs = this.#nowMs()
    return reason === null ? null : this.#stuck(reason)
  }

  /** Stops the writers, then lets readers and groups catch up. */
  *#quiesce(): Steps<Ending | null> {
    const { backend } = this
    const notStopped = (yield* this.#stop(isSource)) ?? (yield* this.#stop(isCopier))
    if (notStopped !== null) return this.#stuck(notStopped)
    // A send with acks=0 completes before it arrives, so wait before reading the log ends.
    const writers = this.#clients.filter(({ plan }) => isWriter(plan))
    const isInFlight = (): boolean =>
      writers.some(({ actor }) => this.world.network.hasUnreadDataFrom(actor.name))
    yield* this.#wait(() => !isInFlight(), STOP_LIMIT_MS)
    const topics = new Set(this.plan.topics.map(({ name }) => name))
    const restless = yield* this.#settled(this.plan.healLimitMs, 0, () =>
      backend.convergenceProblem((topic) => topics.has(topic)),
    )
    if (restless !== null) return this.#stuck(restless)
    const ends = this.#ends()
    yield* this.#arrival(ends)
    this.#times.membersStoppedAtMs = this.#nowMs()
    const notEnded = yield* this.#stop(() => true)
    return notEnded === null ? null : this.#stuck(notEnded)
  }

  /**
   * Waits for all readers and groups to reach `ends` while they make progress, since a group that
   * keeps rebalancing may be slower than its producers. The history checks report any that do not.
   */
  *#arrival(ends: Parameters<ClientProgress['behind']>[0]): Steps<void> {
    const deadlineMs = this.#nowMs() + ARRIVAL_LIMITS * this.plan.healLimitMs
    let last: string | null = null
    let changedMs = this.#nowMs()
    while (this.#brokenInvariant() === null && this.#nowMs() < deadlineMs) {
      const reason = this.#progress.behind(ends, (reader, key) => this.#reads(reader, key))
      if (reason === null) return
      if (reason !== last) changedMs = this.#nowMs()
      else if (this.#nowMs() - changedMs > this.plan.healLimitMs) return
      last = reason
      yield* this.#wait(() => false, POLL_MS)
    }
  }

  /** Sends a new record with acks=all to every partition. */
  *#verify(): Steps<Ending | null> {
    const topics = this.plan.topics.map(({ name }) => name)
    if (topics.length === 0) return null
    const verification = new VerificationProduce({ name: 'verify', topics }, this.#context)
    verification.start(this.world.node(verification.name).ports)
    const { healLimitMs } = this.plan
    const missing = yield* this.#settled(healLimitMs, 0, () =>
      problemOf('requests-complete', verification.pending()),
    )
    verification.stop()
    this.#watch.evaluated('requests-complete')
    if (missing !== null) return this.#stuck(missing)
    const restless = yield* this.#settled(healLimitMs, 0, () => this.backend.convergenceProblem())
    return restless === null ? null : this.#stuck(restless)
  }

  *#readAll(): Steps<Ending | null> {
    const readers = finalReadersOf(this.plan).map((plan) => new FinalReader(plan, this.#context))
    for (const reader of readers) reader.start(this.world.node(reader.name).ports)
    const missing = yield* this.#settled(this.plan.healLimitMs, 0, () => {
      const reason = readers.map((reader) => reader.pending()).find((each) => each !== null)
      return problemOf('consumers-catch-up', reason)
    })
    this.#isFinalReadComplete = readers.length > 0 && readers.every((reader) => reader.done())
    for (const reader of readers) reader.stop()
    return missing === null ? null : this.#stuck(missing)
  }

  /** Checks that the cluster goes idle, then runs the checks that need an idle cluster. */
  *#rest(): Steps<Ending | null> {
    const { scheduler } = this.world
    const before = scheduler.eventsRun
    yield* this.#wait(() => false, IDLE_MS)
    const perSecond = ((scheduler.eventsRun - before) * 1000) / IDLE_MS
    const limit = STORM_EVENTS_PER_SECOND * this.backend.cluster.nodes.length
    this.#watch.evaluated('cluster-goes-idle')
    if (perSecond > limit) {
      this.#watch.violated(
        'cluster-goes-idle',
        `an idle cluster ran ${perSecond} events per second; the limit is ${limit}`,
      )
    }
    const restless = yield* this.#settled(this.plan.healLimitMs, 0, () =>
      this.backend.convergenceProblem(),
    )
    if (restless !== null) return this.#stuck(restless)
    for (const invariant of [
      'cluster-recovers',
      'partitions-recover',
      'transactions-end',
      'reassignments-complete',
    ] as const)
      this.#watch.evaluated(invariant)
    asHarness(() => {
      this.#watch.barrier()
      this.#watch.atEnd()
    })
    return null
  }

  /** Stops the selected clients. Returns the problem of one that did not stop in time, or null. */
  *#stop(isSelected: (plan: WorkloadPlan) => boolean): Steps<Problem | null> {
    const selected = this.#clients.filter(({ plan }) => isSelected(plan))
    for (const { actor } of selected) actor.stop()
    return yield* this.#settled(STOP_LIMIT_MS, 0, () => {
      for (const { plan, actor } of selected) {
        const reason = actor.pending()
        if (reason === null) continue
        const invariant = isMember(plan) ? 'groups-and-tasks-run' : 'requests-complete'
        const needsRecords = plan.kind === 'connect-group' || hasTransactions(plan)
        return { invariant, reason: `${actor.name} did not stop: ${reason}`, needsRecords }
      }
      return null
    })
  }

  /** Returns the high watermark of each partition's leader. */
  #ends(): ReadonlyMap<string, { readonly topic: string; readonly end: number }> {
    const ends = new Map<string, { readonly topic: string; readonly end: number }>()
    for (const view of this.backend.cluster.views.values()) {
      for (const { isLeader, key, topic, log } of view.partitions()) {
        if (isLeader) ends.set(key, { topic, end: log.highWatermark })
      }
    }
    return ends
  }

  #reads(name: string, key: string): boolean {
    const plan = this.plan.workload.find((each) => each.name === name)
    if (plan?.kind !== 'reader') return true
    return plan.partitions.includes(Number(key.slice(key.lastIndexOf('-') + 1)))
  }

  *#wait(until: () => boolean, limitMs: number): Steps<boolean> {
    const watch = this.#watch
    const isOver = this.#options.keepGoing ? until : (): boolean => watch.hasViolation || until()
    return yield { until: isOver, limitMs }
  }

  /** Waits until nothing has been pending for `stableMs`. Returns the problem on a timeout. */
  *#settled(
    limitMs: number,
    stableMs: number,
    pending: () => Problem | null,
  ): Steps<Problem | null> {
    const deadlineMs = this.#nowMs() + limitMs
    let healthySinceMs = Infinity
    for (;;) {
      const problem = pending()
      const nowMs = this.#nowMs()
      if (problem !== null) healthySinceMs = Infinity
      else if (healthySinceMs === Infinity) healthySinceMs = nowMs
      if (nowMs - healthySinceMs >= stableMs) return null
      if (nowMs >= deadlineMs) return problem ?? UNSTABLE
      if (this.#brokenInvariant() !== null) return problem
      yield* this.#wait(() => false, POLL_MS)
    }
  }

  #stuck({ invariant, reason, needsRecords }: Problem, where = ''): Ending {
    const { holdsDurability, holdsQuorum } = this.#budget
    const { unrecoverable, lostTopics } = this.backend
    // A cluster cannot recover topics whose metadata the voters have lost.
    const isGone = this.#watch.isMetadataLost || lostTopics.length > 0
    const isByDesign =
      (isGone && !holdsQuorum && this.#hasDamagedVoter()) ||
      (unrecoverable.length > 0 && !(holdsDurability && holdsQuorum)) ||
      this.#watch.excusesOutage ||
      (needsRecords === true && !holdsDurability)
    const broken = this.#brokenInvariant()
    if (broken !== null) return broken
    return {
      verdict: isByDesign ? 'unavailable' : 'stuck',
      invariant,
      reason: `${where}${reason}`,
      atMs: this.#nowMs(),
    }
  }

  /** The plan's budget counts every node that a target can resolve to; this uses the actual ones. */
  #hasDamagedVoter(): boolean {
    const { fired, plan } = this.backend
    const faults = fired.flatMap(({ row, node, isIdle }) =>
      isIdle ? [] : { ...row, target: node },
    )
    return !budgetOf({ ...plan, faults }).holdsQuorum
  }

  /** Returns the ending if a state check has failed and the run should stop. */
  #brokenInvariant(): Ending | null {
    return this.#options.keepGoing ? null : this.#firstViolation()
  }

  #firstViolation(): Ending | null {
    const [first] = this.#watch.violations
    if (first === undefined) return null
    const { invariant, message, atMs } = first
    return { verdict: 'fail', invariant, reason: message, atMs }
  }

  #allBroken(ended: string | null, outcomes: readonly CheckOutcome[]): readonly string[] {
    const byState = this.#watch.violations.map(({ invariant }) => invariant)
    const byHistory = outcomes.flatMap(({ verdict, invariant }) =>
      verdict === 'invalid' ? [invariant] : [],
    )
    return [...new Set([...byState, ...(ended === null ? [] : [ended]), ...byHistory])]
  }

  #evaluated(outcomes: readonly CheckOutcome[]): Readonly<Record<string, number>> {
    const counts: Record<string, number> = {}
    for (const [invariant, count] of this.#watch.counts()) counts[invariant] = count
    for (const { invariant, evaluated } of outcomes) {
      counts[invariant] = (counts[invariant] ?? 0) + evaluated
    }
    return counts
  }

  #trace(kind: string, fields: Readonly<Record<string, string | null>>): void {
    this.world.trace.add(this.world.scheduler.nowUs, 'run', kind, fields)
  }

  #nowMs(): number {
    return this.world.scheduler.nowMs
  }
}

export function worldOf({ seed, cluster }: Plan): SimWorld {
  const { network, disk } = cluster
  return new SimWorld({
    seed,
    networkLatency: {
      minUs: network.minUs,
      maxUs: network.maxUs,
      tailPermille: network.tailPermille,
      tailFactor: network.tailFactor,
    },
    fsyncLatency: {
      minUs: disk.fsyncMinUs,
      maxUs: disk.fsyncMaxUs,
      tailPermille: disk.tailPermille,
      tailFactor: disk.tailFactor,
    },
    cutPermille: network.cutPermille,
  })
}
