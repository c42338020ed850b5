// One schedule in a new simulated world. It gathers the same history as a run in real time.
import { KafketteError, messageOf } from '../../../../src/base/errors.ts'
import type { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import { FileSystem } from '../../../sandbox/files/file-system.ts'
import type { Program } from '../../../sandbox/modules/program.ts'
import type { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import type { Learned, RunResult } from '../../app-outcome.ts'
import { ASSIGNMENT_MS, patienceMsOf, rulesOf } from '../../app-session.ts'
import { AppFailure, withOutput } from '../../app/application.ts'
import type { Baseline } from '../../baseline.ts'
import { formatMs } from '../../format-ms.ts'
import { numberFaults } from '../../history/fault-record.ts'
import { eventsOf } from '../../history/history.ts'
import { Recorder } from '../../history/recorder.ts'
import { InputFeed } from '../../input/input-feed.ts'
import { isGenerated, type InputPlan } from '../../input/input-records.ts'
import { WorkloadFeed } from '../../input/workload-feed.ts'
import { quote, type Item } from '../../record-id.ts'
import type { ScenarioStep } from '../../report.ts'
import { commandOf, comparisonsOf, inputOf } from '../../scenario-fields.ts'
import type { HttpWorkload, Input } from '../../scenario.ts'
import { Findings } from '../../verdict/findings.ts'
import { judge } from '../../verdict/judge.ts'
import type { Rules } from '../../verdict/rules.ts'
import { Target } from '../../verdict/target.ts'
import { BaselineWatch, type BaselineWatchOptions } from '../../watch/baseline-watch.ts'
import { COMMIT_MS, Completion } from '../../watch/completion.ts'
import { awaitFirstOutput } from '../../watch/first-output.ts'
import { Outputs } from '../../watch/outputs.ts'
import { Progress } from '../../watch/progress.ts'
import { QuietTimer } from '../../watch/quiet-timer.ts'
import { Reader } from '../../watch/reader.ts'
import { Traffic } from '../../watch/traffic.ts'
import type { Point } from '../effect.ts'
import { FAULT_TABLE } from '../fault-table.ts'
import type { RunPlan } from '../run-plan.ts'
import type { Subject } from '../subject.ts'
import { BrokerTap } from './broker-tap.ts'
import { Driver } from './driver.ts'
import { EffectLog } from './effect-log.ts'
import { ExternalSystems, type SimulatedSink } from './external-systems.ts'
import { FaultTrigger } from './fault-trigger.ts'
import { ServiceNetwork } from './service-network.ts'
import { SimulatedApp } from './simulated-app.ts'
import { SimulatedKafka } from './simulated-kafka.ts'
import type { RealRegistry } from './real-registry.ts'

const POLL_MS = 100
/** Virtual time is cheap, so a baseline waits this long for the outputs of a periodic job. */
const LINGER_MS = 20_000
const WORKLOAD_MARKERS = 2

export interface SimulatedRunOptions {
  readonly subject: Subject
  readonly program: Program
  readonly registry: RealRegistry | null
  readonly plan: RunPlan
  /** How many markers it takes for one partition to use every route. */
  readonly cycle: number
  readonly baseline: Baseline | 'learning' | null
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
  readonly points: readonly Point[]
  readonly hits: readonly Point[]
  readonly inputs: readonly Item[]
  readonly readsCommitted: boolean
  readonly inexact: readonly string[]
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
  readonly #external: ExternalSystems
  readonly #app: SimulatedApp
  readonly #trigger: FaultTrigger
  readonly #outputs: Outputs
  readonly #inputPlan: InputPlan
  readonly #rules: Rules
  readonly #fed = Promise.withResolvers<InputFeed | null>()
  #source: Source | undefined
  #learned: Learned | undefined

  constructor(options: SimulatedRunOptions) {
    const { subject, program, plan, baseline, callSites, registry, onOutput } = options
    const { scenario, seed, timeoutMs } = subject
    this.#options = options

    const driver = new Driver(seed, options.onEvent)
    const { clock } = driver
    const history = new Recorder(
      clock,
      numberFaults(plan.faults.map(({ name }) => FAULT_TABLE[name].like)),
    )
    const kafka = new SimulatedKafka(driver, subject.kafka, registry)
    this.#driver = driver
    this.#history = history
    this.#kafka = kafka
    this.#traffic = new Traffic(clock, history.events)

    const brokers = new BrokerTap(kafka.cluster, this.#traffic)
    const effects = new EffectLog(driver, history, callSites && program.command.cwd)
    const network = new ServiceNetwork(effects, brokers)
    network.addBrokers(kafka, scenario.cluster)
    this.#brokers = brokers
    this.#effects = effects

    const shared = { scenario, driver, network, files: this.#files }
    const context = {
      env: { KAFKETTE_FIRST_ID: `${plan.firstId}` },
      timeoutMs,
      signal: clock.signal,
    }
    this.#external = new ExternalSystems({ ...shared, registry, context })
    this.#app = new SimulatedApp({
      ...shared,
      program,
      effects,
      callSites,
      onOutput,
      kafka,
      timeoutMs,
      history,
      log: this.#log,
    })
    this.#trigger = this.#createTrigger()
    effects.decide = (occurrence) => this.#trigger.decide(occurrence)
    brokers.onTransactionalId = (id, sender) => this.#app.claimTransactionalId(id, sender)

    const count = baseline === 'learning' ? plan.records : (baseline?.replay?.count ?? null)
    this.#inputPlan = { firstId: plan.firstId, count }
    this.#outputs = new Outputs({ scenario, environment: kafka, timeoutMs })
    this.#rules = { ...rulesOf(scenario, this.#inputPlan), targets: this.#outputs.targets }
  }

  get cluster(): SimCluster {
    return this.#kafka.cluster
  }

  /** `onEnd` is called before the processes are killed. */
  async run(onEnd?: () => void): Promise<SimulatedResult> {
    const { clock } = this.#driver
    try {
      this.#kafka.start(this.#brokers)
      await this.#driver.run(this.#test())
    } catch (error) {
      this.#history.add({
        kind: error instanceof AppFailure ? 'crash-loop' : 'error',
        message: messageOf(error),
      })
    }

    for (const reason of this.#external.inexact) {
      this.#history.add({
        kind: 'warning',
        message: `Real timing may have affected a run: ${reason}`,
      })
    }

    const history = this.#history.end()
    const { traceHash } = this.#driver
    onEnd?.()

    clock.abort(new KafketteError('STOPPED', 'the run has ended'))
    await this.#app.stop(0)
    await this.#external.close()
    this.#files.dispose()

    return {
      judgement: judge(history, this.#rules),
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
      inputs: this.#source?.items ?? [],
      readsCommitted: eventsOf(history, 'fetch').every(({ isReadCommitted }) => isReadCommitted),
      inexact: [...this.#external.inexact],
    }
  }

  #createTrigger(): FaultTrigger {
    const { subject, plan } = this.#options
    const { scenario, outageMs } = subject
    const stage = {
      clock: this.#driver.clock,
      kafka: this.#kafka,
      app: this.#app,
      outageMs,
      mayAddInstance: commandOf(scenario)?.instances === undefined,
      hasInput: scenario.input !== undefined,
      fed: this.#fed.promise,
    }

    return new FaultTrigger(plan.faults, {
      driver: this.#driver,
      history: this.#history,
      stage,
      log: this.#log,
    })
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

    const source = input === null ? await this.#offerWorkload() : await this.#feedInput(input)
    const flow = this.#flowOf(source, input)
    this.#source = source
    this.#fed.resolve(flow.feed)
    if (baseline === 'learning') return this.#learn(flow)

    await this.#awaitSample(flow)
    if (baseline === null && plan.faults.length === 0) await awaitFirstOutput(flow, '')
    this.#history.enter('injecting')
    await this.#conclude(flow)
  }

  async #conclude(flow: BaselineWatchOptions): Promise<void> {
    const { clock, history, feed, timeoutMs } = flow
    const markers = this.#options.cycle * (feed?.partitions ?? WORKLOAD_MARKERS)
    const findSilent = (sinceMs: number): string | undefined => this.#app.findSilent(sinceMs)
    const completion = new Completion({ ...flow, markers, findSilent })
    const drainingMs = clock.nowMs()

    history.enter('draining')
    if (!(await completion.drain(true))) return

    // The other instances would hide one whose consumer has stopped.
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
      const target = new Target(expectation, {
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

  /** Each partition gets batches of two records, so that faults fall both inside and between batches. */
  async #feedInput(input: Input): Promise<InputFeed> {
    const { clock } = this.#driver
    const { plan, baseline } = this.#options
    const partitions = this.#kafka.reader.leadersOf(input.topic).length
    await this.#awaitFetches(input.topic, partitions)

    const feed = new InputFeed({
      cluster: this.#kafka,
      clock,
      input,
      plan: this.#inputPlan,
      partitions,
      steps: 1,
      countBacklog: () => 0,
    })
    if (baseline === 'learning') await feed.finish()

    while (feed.items.length < plan.records && !feed.isExhausted) {
      if (feed.items.length > 0) await clock.sleep(POLL_MS)
      await feed.write(Math.min(2 * partitions, plan.records - feed.items.length))
    }

    return feed
  }

  /** The service may start at the latest offset. After a fault, a service that never fetches has stalled. */
  async #awaitFetches(topic: string, partitions: number): Promise<void> {
    const { clock } = this.#driver
    const { timeoutMs } = this.#options.subject

    const hasFetched = await clock.until(timeoutMs, () => this.#traffic.fetched.has(topic), POLL_MS)
    if (!hasFetched && this.#trigger.hits.length === 0) {
      const text = `the application did not fetch from ${quote(topic)} within ${formatMs(timeoutMs)}`
      throw new KafketteError('APPLICATION', withOutput(this.#app, text))
    }

    if (!hasFetched) await this.#kafka.awaitRebalances()
    await clock.until(ASSIGNMENT_MS, () => {
      const fetches = eventsOf(this.#history, 'last-request').filter(
        (each) => each.api === 'Fetch' && each.topic === topic,
      )
      return new Set(fetches.map(({ partition }) => partition)).size === partitions
    })
  }

  async #offerWorkload(): Promise<WorkloadFeed> {
    const { subject, plan } = this.#options
    const { scenario, timeoutMs } = subject
    const { clock } = this.#driver
    const app = this.#app
    await clock.until(
      timeoutMs,
      () => app.serving.some(({ listening }) => listening.size > 0),
      POLL_MS,
    )

    const feed = new WorkloadFeed(
      (events) => this.#external.openWorkload(scenario.workload as HttpWorkload, app, events),
      {
        clock,
        timeoutMs,
        plan: this.#inputPlan,
        ports: () =>
          (app.serving.length > 0
            ? app.serving.map(({ instance }) => instance)
            : app.instances
          ).map(({ port }) => port),
        onAssigned: () => undefined,
      },
    )

    feed.pause()
    await feed.mark(plan.records)
    this.#driver.spawn(feed.run())
    await feed.awaitAccepted(plan.records).catch((error: unknown) => {
      // After a fault, this is a stall, which `Completion` reports.
      if (this.#trigger.hits.length === 0)
        throw new KafketteError('APPLICATION', withOutput(app, messageOf(error)))
    })

    return feed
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
    const progress = new Progress(this.#traffic, this.#outputs)

    return {
      ...parts,
      app: this.#app,
      reader: new Reader({
        ...parts,
        environment: this.#kafka,
        progress,
        acceptedMs: workload?.acceptedMs ?? new Map(),
      }),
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
    const watch = new BaselineWatch(flow)
    this.#effects.close()
    this.#history.enter('learning')
    if (!(await watch.settle())) return

    await flow.source.finish()
    this.#learned = {
      observations: await watch.conclude(),
      latencyMs: watch.latencyMs,
      isStateless: true,
    }
  }

  /** Faults can fire until the first inputs have their outputs and their commits, or stop making progress. */
  async #awaitSample({
    clock,
    history,
    rules,
    reader,
    patienceMs,
    timeoutMs,
  }: BaselineWatchOptions): Promise<void> {
    const timer = new QuietTimer(clock, () => undefined)

    for (;;) {
      await clock.sleep(Math.max(POLL_MS, this.#app.pacing.pollMs))
      await this.#kafka.awaitRebalances()
      await this.#trigger.awaitUndone()
      await reader.read()

      const findings = new Findings(history, rules)
      const { gaps, last } = findings
      const lagging = findings.findLagging(last).length
      const limitMs = gaps.every(({ isReleased }) => isReleased)
        ? Math.max(COMMIT_MS, patienceMs)
        : timeoutMs / 4
      if (findings.hasViolation || gaps.length + lagging === 0) break
      if (timer.measure(`${gaps.length} ${lagging}`, limitMs) >= limitMs) break
    }

    // What follows the last output, such as the deletion from an outbox, has crash points too.
    await clock.sleep(POLL_MS)
    await this.#trigger.awaitUndone()
    this.#effects.close()
  }

  readonly #log = (text: string, fault: number | null = null, isUndo = false): void => {
    this.#history.add({ kind: 'action', text, fault, isUndo })
    this.#options.onAction?.(text, this.#driver.clock.nowMs(), fault !== null && !isUndo)
  }
}
