// One schedule in a new simulated world. It gathers the same history as a run in real time.
import { present } from '../../../../src/base/assert.ts'
import { KafketteError, messageOf } from '../../../../src/base/errors.ts'
import type { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import { TimerWatch, type ServiceTimer } from '../../../sandbox/diagnostics/timer-watch.ts'
import { FileSystem } from '../../../sandbox/files/file-system.ts'
import type { CompiledService } from '../../../sandbox/modules/program.ts'
import type { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import type { Learned, RunResult } from '../../app-outcome.ts'
import { patienceMsOf, rulesOf } from '../../app-session.ts'
import { AppFailure } from '../../app/application.ts'
import { numberFaults } from '../../faults/describe-fault.ts'
import type { WatchedRun } from '../../faults/topic-destruction.ts'
import { eventsOf } from '../../history/history.ts'
import { Recorder } from '../../history/recorder.ts'
import { InputFeed } from '../../input/input-feed.ts'
import { isGenerated, type InputPlan } from '../../input/input-records.ts'
import { WorkloadFeed } from '../../input/workload-feed.ts'
import { type Item } from '../../record-id.ts'
import type { ScenarioStep } from '../../report.ts'
import { commandOf, comparisonsOf, inputOf } from '../../scenario-fields.ts'
import type { Input } from '../../scenario.ts'
import { judge } from '../../verdict/judge.ts'
import type { Rules } from '../../verdict/rules.ts'
import { findSkips, NO_SKIPS } from '../../verdict/skipped-inputs.ts'
import { OutputTarget } from '../../verdict/target.ts'
import { BaselineWatch, type BaselineWatchOptions } from '../../watch/baseline-watch.ts'
import { Completion } from '../../watch/completion.ts'
import { awaitFirstOutput } from '../../watch/first-output.ts'
import { Outputs } from '../../watch/outputs.ts'
import { ApplicationProgress } from '../../watch/progress.ts'
import { OutputReader } from '../../watch/reader.ts'
import { Traffic } from '../../watch/traffic.ts'
import type { Effect, FaultPoint } from '../effect.ts'
import { FAULT_TABLE } from '../fault-table.ts'
import { BrokerTap } from './broker-tap.ts'
import { Driver } from './driver.ts'
import { EffectLog } from './effect-log.ts'
import { ExternalSystems, type SimulatedSink } from './external-systems.ts'
import { FaultTrigger } from './fault-trigger.ts'
import { ServiceNetwork } from './service-network.ts'
import { keepsEarlierRuns } from '../subject.ts'
import { SimulatedApp } from './simulated-app.ts'
import { SimulatedKafka } from './simulated-kafka.ts'
import type { RealRegistry } from './real-registry.ts'
import { Sample, type SampleOptions } from './sample.ts'
import { findChanges } from '../../setup/find-changes.ts'

const POLL_MS = 100
/** A baseline waits this long even with no timer pending, because a short timer may count its ticks. */
const LINGER_MS = 20_000
/** A baseline waits for the timers that are due within this many timeouts. */
export const TIMER_TIMEOUTS = 10
const WORKLOAD_MARKERS = 2
/** The fraction of the timeout to wait before a restart, if the service writes to a store. */
const STORE_PATIENCE = 0.75

export interface SimulatedRunOptions extends Pick<
  SampleOptions,
  'subject' | 'plan' | 'baseline' | 'usualWrites'
> {
  readonly program: CompiledService
  readonly registry: RealRegistry | null
  /** How many markers it takes for one partition to use every route. */
  readonly cycle: number
  /** The first IDs of the runs whose records a server may still have. */
  readonly earlierIds: readonly number[]
  /** Finds source lines, which is slow. */
  readonly callSites: CallSites | null
  readonly onEvent: () => void
  readonly onOutput?: ((text: string) => void) | undefined
  /** Receives each step of a fault or of the runner. */
  readonly onAction?: (text: string, atMs: number, isInjection: boolean) => void
}

export interface SimulatedResult extends RunResult {
  readonly traceHash: string
  readonly effects: number
  readonly points: readonly FaultPoint[]
  readonly hits: readonly FaultPoint[]
  readonly writes: readonly Effect[]
  readonly missedWrites: readonly Effect[]
  readonly isSampleDelivered: boolean
  /** Whether the run reached the final restart, and skipped it. */
  readonly wasAbridged: boolean
  readonly inputs: readonly Item[]
  readonly readsCommitted: boolean
  readonly inexact: readonly string[]
  /** In a baseline, the timers that were due too late to wait for. */
  readonly unfiredTimers: readonly ServiceTimer[]
}

type Source = InputFeed | WorkloadFeed

export class SimulatedRun {
  readonly #options: SimulatedRunOptions
  readonly #driver: Driver
  readonly #history: Recorder
  readonly #kafka: SimulatedKafka
  readonly #traffic: Traffic
  readonly #brokers: BrokerTap
  readonly #files = new FileSystem()
  readonly #effects: EffectLog
  readonly #timers: TimerWatch | null
  readonly #external: ExternalSystems
  readonly #app: SimulatedApp
  readonly #trigger: FaultTrigger
  readonly #outputs: Outputs
  readonly #inputPlan: InputPlan
  readonly #rules: Rules
  readonly #sample: Sample
  readonly #watched = Promise.withResolvers<WatchedRun>()
  #source: Source | undefined
  #learned: Learned | undefined
  #unfiredTimers: readonly ServiceTimer[] = []

  constructor(options: SimulatedRunOptions) {
    const { subject, program, plan, baseline, callSites, registry, onOutput } = options
    const { scenario, seed, timeoutMs, outageMs } = subject
    this.#options = options

    const driver = new Driver(seed, options.onEvent)
    const { clock } = driver
    const history = new Recorder(
      clock,
      numberFaults(plan.faults.map(({ name }) => FAULT_TABLE[name].like)),
    )
    const maintenance = plan.faults.flatMap(({ name }) => FAULT_TABLE[name].maintenance ?? [])
    const kafka = new SimulatedKafka(driver, subject.kafka, registry, maintenance)
    const traffic = new Traffic(clock, history.events, history.generations)
    this.#driver = driver
    this.#history = history
    this.#kafka = kafka
    this.#traffic = traffic

    const brokers = new BrokerTap(kafka.cluster, traffic)
    const effects = new EffectLog(driver, history, callSites && program.command.cwd)
    const network = new ServiceNetwork(effects, brokers)
    network.addBrokers(kafka, scenario.cluster)
    this.#brokers = brokers
    this.#effects = effects

    const files = this.#files
    const log = this.#log
    const parts = { ...options, scenario, timeoutMs, driver, history, kafka, network, effects }
    const context = {
      env: { KAFKETTE_FIRST_ID: `${plan.firstId}` },
      timeoutMs,
      signal: clock.signal,
    }
    const external = new ExternalSystems({ ...parts, files, context })
    const timers =
      baseline === 'learning'
        ? new TimerWatch(program, () => clock.nowMs(), TIMER_TIMEOUTS * timeoutMs)
        : null
    const salt = keepsEarlierRuns(scenario) ? `${plan.firstId}` : ''
    const app = new SimulatedApp({ ...parts, files, timers, salt, onOutput, log })
    this.#timers = timers
    this.#external = external
    this.#app = app

    const stage = {
      clock,
      kafka,
      app,
      outageMs,
      mayAddInstance: commandOf(scenario)?.instances === undefined,
      hasInput: scenario.input !== undefined,
      watched: this.#watched.promise,
    }
    const trigger = new FaultTrigger(plan.faults, { driver, history, stage, log })
    this.#trigger = trigger
    effects.decide = (occurrence) => trigger.decide(occurrence)
    brokers.onTransactionalId = (id, sender) => app.claimTransactionalId(id, sender)

    const count = baseline === 'learning' ? plan.records : (baseline?.replay?.count ?? null)
    const inputPlan = { firstId: plan.firstId, count }
    this.#inputPlan = inputPlan
    this.#outputs = new Outputs({ scenario, environment: kafka, timeoutMs })
    this.#rules = {
      ...rulesOf(scenario, inputPlan),
      targets: this.#outputs.targets,
      isAbridged: plan.isAbridged,
    }
    this.#sample = new Sample({ ...parts, inputPlan, traffic, external, app, trigger })
  }

  get cluster(): SimCluster {
    return this.#kafka.cluster
  }

  /** `onEnd` is called before the processes are killed. */
  async run(onEnd?: () => void): Promise<SimulatedResult> {
    const { clock } = this.#driver
    let thrown: unknown
    try {
      this.#kafka.start(this.#brokers)
      await this.#driver.run(this.#test())
    } catch (error) {
      thrown = error
      this.#history.add({
        kind: error instanceof AppFailure ? 'crash-loop' : 'error',
        message: messageOf(error),
      })
    }

    for (const message of this.#listWarnings()) this.#history.add({ kind: 'warning', message })
    for (const use of this.#external.clockUses) this.#history.add({ kind: 'server-clock', ...use })

    const history = this.#history.end()
    const { traceHash } = this.#driver
    onEnd?.()

    clock.abort(new KafketteError('STOPPED', 'the run has ended'))
    await this.#app.stop(0)
    await this.#external.close()
    this.#files.dispose()

    const judgement = judge(history, this.#rules)
    const hasPassed = judgement.conclusion.verdict === 'pass'
    return {
      judgement,
      skips: hasPassed
        ? NO_SKIPS
        : findSkips(history, this.#rules, this.#traffic.hasFetchedBeyondLog),
      changes: findChanges({
        scenario: this.#options.subject.scenario,
        rules: this.#rules,
        judgement,
        history,
        traffic: this.#traffic,
        app: this.#app,
        findEarlierRows: () => this.#outputs.earlierRows,
        thrown,
        workloadStatus: this.#sample.workload?.lastStatus,
      }),
      rules: this.#rules,
      faults: history.faults,
      endMs: clock.nowMs(),
      tookMs: clock.nowMs(),
      plan: this.#inputPlan,
      observed: this.#traffic.use,
      figures: undefined,
      learned: this.#learned,
      crashes: this.#app.crashes,
      traceHash,
      effects: this.#effects.count,
      points: this.#effects.points,
      hits: this.#trigger.hits,
      writes: [...this.#effects.writes.values()],
      missedWrites: this.#sample.missedWrites,
      isSampleDelivered: this.#sample.isDelivered,
      wasAbridged:
        this.#rules.isAbridged === true &&
        eventsOf(history, 'state').some(({ state }) => state === 'confirming'),
      inputs: this.#source?.items ?? [],
      readsCommitted: eventsOf(history, 'fetch').every(({ isReadCommitted }) => isReadCommitted),
      inexact: [...this.#external.inexact],
      unfiredTimers: this.#unfiredTimers,
    }
  }

  #listWarnings(): readonly string[] {
    const warnings = [...this.#external.inexact].map(
      (reason) => `Real timing may have affected a run: ${reason}`,
    )
    if (this.#kafka.rebalancingMs <= this.#options.subject.timeoutMs) return warnings

    return [
      ...warnings,
      'A group was rebalancing for longer than the timeout; shorter session and rebalance timeouts would limit that',
    ]
  }

  async #test(): Promise<void> {
    const { subject, plan, baseline } = this.#options
    const input = inputOf(subject.scenario)

    await this.#kafka.addUsers()
    await this.#external.openServers()
    await this.#openOutputs(input)
    await this.#app.start({
      ...this.#kafka.env,
      ...this.#external.env,
      KAFKETTE_FIRST_ID: `${plan.firstId}`,
    })

    const source =
      input === null ? await this.#sample.offerWorkload() : await this.#sample.feedInput(input)
    const flow = this.#flowOf(source, input)
    this.#source = source
    this.#watched.resolve({
      ...flow,
      scenario: subject.scenario,
      traffic: this.#traffic,
      outputs: this.#outputs,
      completion: new Completion(flow),
      catchUp: null,
      run: { log: (text) => this.#log(text) },
    })
    if (baseline === 'learning') return this.#learn(flow)

    await this.#sample.finish(flow)
    if (baseline === null && plan.faults.length === 0) await awaitFirstOutput(flow, '')
    this.#history.enter('injecting')
    await this.#conclude(flow)
  }

  async #conclude(flow: BaselineWatchOptions): Promise<void> {
    const { clock, history, feed, timeoutMs } = flow
    const markers = this.#options.cycle * (feed?.partitions ?? WORKLOAD_MARKERS)
    const findSilent = (sinceMs: number): string | undefined => this.#app.findSilent(sinceMs)

    // A missing record may be in a retry table, whose timer the proof of a loss would reset.
    const hasStore = [...this.#effects.writes.values()].some(
      ({ kind }) => kind === 'statement' || kind === 'file',
    )
    const patienceMs = Math.max(flow.patienceMs, hasStore ? STORE_PATIENCE * timeoutMs : 0)

    const reader = { read: () => this.#kafka.awaitRebalances().then(() => flow.reader.read()) }
    const completion = new Completion({ ...flow, reader, patienceMs, markers, findSilent })
    const drainingMs = clock.nowMs()

    history.enter('draining')
    if (!(await completion.drain(true))) return

    // The progress of other instances would hide an instance whose consumer has stopped.
    const areAllConsuming = (): boolean =>
      this.#app.serving.length < 2 || findSilent(drainingMs) === undefined
    if (!(await clock.until(timeoutMs, areAllConsuming, POLL_MS)))
      return void (await completion.giveUp(timeoutMs))

    history.enter('checking')
    history.enter('confirming')
    await completion.confirm()
  }

  async #openOutputs(input: Input | null): Promise<void> {
    const { subject, plan, baseline, earlierIds } = this.#options

    for (const [index, expectation] of comparisonsOf(subject.scenario).entries()) {
      const sink =
        'sink' in expectation
          ? await this.#external.openSink(expectation.sink as SimulatedSink)
          : undefined
      const target = new OutputTarget(expectation, {
        sinkName: sink?.name,
        firstId: input === null || isGenerated(input) ? plan.firstId : null,
        earlierIds,
        isBaseline: baseline === 'learning',
        model: baseline === 'learning' ? null : baseline?.models[index],
        ...(input === null && { assigned: new Map() }),
      })

      await this.#outputs.add(target, sink)
    }
  }

  #flowOf(source: Source, input: Input | null): BaselineWatchOptions {
    const { subject, baseline } = this.#options
    const workload = source instanceof WorkloadFeed ? source : null
    const parts = {
      clock: this.#driver.clock,
      history: this.#history,
      rules: this.#rules,
      outputs: this.#outputs,
      timeoutMs: subject.timeoutMs,
      source,
      feed: source instanceof InputFeed ? source : null,
    }
    const progress = new ApplicationProgress(this.#traffic, this.#outputs)

    return {
      ...parts,
      app: this.#app,
      reader: new OutputReader({ ...parts, environment: this.#kafka, progress }),
      isList: input !== null && !isGenerated(input),
      lingerMs: Math.min(LINGER_MS, subject.timeoutMs / 2),
      patienceMs: patienceMsOf({ ...subject, baseline }, this.#rules),
      describeStall: () =>
        Promise.resolve([...(workload?.describeProblem() ?? []), ...this.#app.describeOutput()]),
      log: (text: string, { kind }: ScenarioStep) =>
        kind === 'waiting' ? undefined : this.#log(text),
    }
  }

  async #learn(flow: BaselineWatchOptions): Promise<void> {
    const timers = present(this.#timers, 'the timers')
    const watch = new BaselineWatch({ ...flow, timers })
    this.#history.enter('learning')
    if (!(await watch.settle())) return

    this.#unfiredTimers = timers.unfired
    this.#effects.close()
    await flow.source.finish()
    this.#learned = await watch.conclude(true)
  }

  readonly #log = (text: string, fault: number | null = null, isUndo = false): void => {
    this.#history.add({ kind: 'action', text, fault, isUndo })
    this.#options.onAction?.(text, this.#driver.clock.nowMs(), fault !== null && !isUndo)
  }
}
