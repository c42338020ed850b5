import type { FaultState } from '../observer/model/frame.ts'
import type { RunViewer } from '../fixture/internal.ts'
import { parseDurationMs } from '../src/base/duration.ts'
import type { RecordedEvent } from '../fixture/index.ts'
import { ConfigError, KafketteError, messageOf } from '../src/base/errors.ts'
import { outcomeOf, type RunOutcome } from './app-outcome.ts'
import type { RunEvidence } from './explain.ts'
import { checkFigures } from './figures.ts'
import { InputFeed } from './input-feed.ts'
import { Judge } from './judge.ts'
import { OutputWatch } from './output-watch.ts'
import { quote } from './record-id.ts'
import type { Figures, ScenarioEvent, ScenarioStep } from './report.ts'
import { EVIDENCE_APIS } from './request-evidence.ts'
import { formatMs, RunClock } from './run-clock.ts'
import type { Hook, Input, RunContext, Scenario } from './scenario.ts'
import { createRedactor, redactFindings } from './scenario-secrets.ts'
import { emptyReport, Schedule, type NumberedFault } from './schedule.ts'
import { RunEnvironment } from './environment.ts'
import { AppFailure, Supervisor } from './supervisor.ts'
import { Traffic } from './traffic.ts'
import {
  deliveriesOf,
  expectationsOf,
  inputOf,
  isInline,
  isRemote,
  requestsOf,
} from './scenario-fields.ts'
import type { Redactor } from '../src/base/redaction.ts'

/** Longer than the clients' default session timeouts, which a group may have to wait for. */
const DEFAULT_TIMEOUT = '60s'
/** After the first Fetch, how long to wait for the application to fetch the other partitions. */
const ASSIGNMENT_MS = 2000
/** The time between SIGTERM and SIGKILL once the verdict no longer depends on the application. */
const FINAL_GRACE_MS = 200

export interface AppRunOptions {
  readonly scenario: Scenario
  readonly seed: number
  readonly faults: readonly NumberedFault[]
  readonly signal?: AbortSignal
  readonly onProgress?: (event: ScenarioEvent) => void
  readonly onOutput?: (text: string) => void
  /** Records the run. The caller begins it, and decides whether to keep it. */
  readonly viewer?: RunViewer
}

/** Runs one schedule on a new cluster. Rejects only if `signal` is aborted. */
export function runApp(options: AppRunOptions): Promise<RunOutcome> {
  return new AppRun(options).run()
}

class AppRun {
  readonly #options: AppRunOptions
  readonly #clock: RunClock
  readonly #traffic: Traffic
  readonly #redactor: Redactor
  readonly #timeoutMs: number
  readonly #faults: readonly ReturnType<typeof emptyReport>[]
  readonly #judge = new Judge(() => this.#evidence())
  /** The faults whose first action has been logged. */
  readonly #logged = new Set<number>()
  readonly #environment: RunEnvironment
  readonly #listeners: ((event: RecordedEvent) => unknown)[] = []
  /** Gets its state from `setup`. */
  #run: RunContext
  #isSetUp = false
  #figures: Figures | undefined
  #watch: AsyncDisposable | undefined
  #supervisor: Supervisor | null = null
  #feed: InputFeed | null = null

  constructor(options: AppRunOptions) {
    this.#options = options
    this.#clock = new RunClock(options.signal)
    this.#traffic = new Traffic(this.#clock)
    this.#redactor = createRedactor(options.scenario)
    this.#timeoutMs = parseDurationMs(options.scenario.timeout ?? DEFAULT_TIMEOUT)
    this.#faults = options.faults.map(emptyReport)
    const environment = new RunEnvironment(options.scenario)
    this.#environment = environment
    this.#run = {
      seed: options.seed,
      state: undefined,
      faults: this.#faults,
      cluster: (alias) => environment.clusterNamed(alias),
      link: (index = 0) => environment.linkAt(index),
      findBroker: (target) => environment.findBroker(target),
      nowMs: () => this.#clock.nowMs(),
      log: (text: unknown) => this.#log(String(text), { kind: 'log' }),
      onEvent: (listener) => void this.#listeners.push(listener),
    }
  }

  async run(): Promise<RunOutcome> {
    const { seed, signal, viewer } = this.#options
    let error: string | null = null
    try {
      await this.#environment.start(seed, this.#clock.signal, (event) => this.#onEvent(event))
      this.#watch = await viewer?.watchCluster(this.#environment.cluster, {
        nowMs: () => this.#clock.nowMs(),
        listFaults: (ofCluster) => this.#listFaults(ofCluster),
      })
      await this.#clock.unlessAborted(this.#test(this.#environment))
      error = this.#findMissedFault()
    } catch (thrown) {
      const reason: unknown = this.#clock.signal.aborted ? this.#clock.signal.reason : thrown
      if (reason instanceof AppFailure && this.#hasFaultFired()) {
        this.#judge.fail('crashed', capitalize(reason.message))
      } else error = messageOf(reason)
    }
    const { violation } = this.#judge
    const checks = [...this.#judge.checks]
    const endMs = this.#clock.nowMs()
    const stopError = await this.#close()
    signal?.throwIfAborted()
    error = violation === null ? (error ?? stopError) : null
    const findings = redactFindings(this.#redactor, { error, violation, checks })
    const outcome: RunOutcome = {
      seed,
      verdict: violation !== null ? 'fail' : error === null ? 'pass' : 'error',
      tookMs: this.#clock.nowMs(),
      error: findings.error,
      violation: findings.violation,
      faults: this.#faults.map((fault) => ({ ...fault })),
      checks: findings.checks,
      ...(this.#figures !== undefined && { figures: this.#figures }),
      crashes: this.#supervisor?.crashes ?? 0,
    }
    viewer?.conclude(outcomeOf(outcome, endMs))
    return outcome
  }

  async #test(environment: RunEnvironment): Promise<void> {
    const { scenario, faults } = this.#options
    const common = { environment, clock: this.#clock, timeoutMs: this.#timeoutMs }
    await this.#prepare(environment)
    const supervisor = await this.#startApp(environment)
    const input = inputOf(scenario)
    const expectations = deliveriesOf(scenario)
    const outputs = expectations.map(({ output }) => output)
    const isSingleStage = (): boolean =>
      this.#hasRequests() && !this.#traffic.hasProducedOutside(outputs)
    const watch = new OutputWatch({
      ...common,
      input: input?.topic ?? '',
      expectations,
      isSingleStage,
    })
    if (input !== null) await this.#startFeed(environment, supervisor, input)
    const silence = await watch.awaitFirstOutput()
    if (silence !== null) throw new KafketteError('APPLICATION', supervisor.withOutput(silence))
    await this.#call('ready')
    this.#progress('The application is running', { kind: 'app-running' })
    await new Schedule({
      ...common,
      run: this.#run,
      traffic: this.#traffic,
      supervisor,
      feed: this.#feed,
      log: (text, step) => this.#log(text, step),
      hasViolation: (fault) => this.#judge.checkSoFar(watch, fault),
    }).run(faults, this.#faults)
    if (this.#judge.violation !== null) return
    // A scenario with several clusters may lose its first one for good.
    const isLost =
      environment.clusters.size > 1 && !environment.cluster.brokers.some((each) => each.isRunning)
    if (!isLost && !(await this.#clock.until(this.#timeoutMs, () => environment.isStable()))) {
      // This throws an error that describes the state of the cluster.
      await environment.cluster.until.quiet({ timeoutMs: 1 })
    }
    const health = isLost ? 'The faults have ended' : 'The cluster is healthy'
    this.#progress(`${health}; checking the results`, { kind: 'checking' })
    if (this.#feed === null) await supervisor.stop(this.#timeoutMs)
    else await this.#drain(this.#feed, watch, supervisor)
    await this.#call('settle')
    for (const each of expectationsOf(scenario)) {
      if (!('check' in each)) continue
      const checked = this.#judge.checkCustom(each, environment.cluster, this.#run)
      await this.#clock.noteIfLate(this.#timeoutMs, `check "${each.name}"`, checked, this.#run.log)
    }
    if (scenario.figures !== undefined)
      this.#figures = checkFigures(await this.#call('figures'), this.#redactor)
  }

  /** Calls a function of the scenario, if it has one, within the scenario's timeout. */
  async #call(
    name: 'setup' | 'ready' | 'settle' | 'figures' | 'teardown',
    clock = this.#clock,
  ): Promise<unknown> {
    const hook: Hook | undefined = this.#options.scenario[name]
    const call = async (): Promise<{ readonly value: unknown }> => {
      try {
        return { value: await hook?.(this.#environment.cluster, this.#run) }
      } catch (cause) {
        throw new KafketteError('APPLICATION', `"${name}" threw: ${messageOf(cause)}`, { cause })
      }
    }
    const result = await clock.within(this.#timeoutMs, call())
    if (result?.value === false && (name === 'ready' || name === 'settle')) {
      throw new ConfigError(`"${name}" returned false; it is called once, and must wait by itself`)
    }
    if (result !== undefined) return result.value
    const text = `"${name}" did not resolve within ${formatMs(this.#timeoutMs)}`
    throw new KafketteError('APPLICATION', this.#supervisor?.withOutput(text) ?? text)
  }

  #onEvent(event: RecordedEvent): void {
    this.#traffic.onEvent(event)
    for (const listener of this.#listeners) {
      new Promise((resolve) => resolve(listener(event))).catch((error: unknown) =>
        this.#clock.abort(error),
      )
    }
  }

  /** Starts everything between the clusters and the application. */
  async #prepare(environment: RunEnvironment): Promise<void> {
    const { scenario, faults } = this.#options
    const { cluster, clusters } = environment
    for (const [alias, { brokers, bootstrapServers }] of clusters) {
      const size = `${brokers.length} broker${brokers.length === 1 ? '' : 's'}`
      const text = `Started ${clusters.size > 1 ? `cluster ${alias} with ` : ''}${size}`
      const step = { kind: 'cluster-started', alias, bootstrapServers } as const
      this.#progress(`${text} at ${bootstrapServers}`, step)
    }
    const url = cluster.dashboardUrl
    if (url !== null && (scenario.cluster?.dashboard ?? false) !== false) {
      this.#progress(`The dashboard is at ${url}`, { kind: 'dashboard', url })
    }
    this.#run = { ...this.#run, state: await this.#call('setup') }
    this.#isSetUp = true
    if (isInline(scenario)) {
      const triggers = faults.flatMap(({ fault }) => requestsOf(fault))
      this.#traffic.watch(cluster, new Set([...EVIDENCE_APIS, ...triggers]), environment.appIds)
    }
    await environment.startLinks()
    await Promise.all((scenario.connectors ?? []).map((settings) => cluster.connect.run(settings)))
  }

  async #startApp(environment: RunEnvironment): Promise<Supervisor> {
    const { scenario, onOutput } = this.#options
    const supervisor = new Supervisor({
      scenario,
      environment,
      run: this.#run,
      onOutput,
      clock: this.#clock,
      timeoutMs: this.#timeoutMs,
      hasFaultFired: () => this.#hasFaultFired(),
      log: (text) => this.#log(text, { kind: 'app-exited' }),
    })
    this.#supervisor = supervisor
    supervisor.start()
    if (!(await this.#clock.until(this.#timeoutMs, () => environment.hasConnected()))) {
      const text =
        `the application did not connect within ${formatMs(this.#timeoutMs)}; ` +
        'it must take its brokers from KAFKA_BOOTSTRAP_SERVERS or cluster.bootstrapServers'
      throw new KafketteError('APPLICATION', supervisor.withOutput(text))
    }
    return supervisor
  }

  /** The feed waits for the application's fetches, because it may start at the latest offset. */
  async #startFeed(
    environment: RunEnvironment,
    supervisor: Supervisor,
    input: Input,
  ): Promise<void> {
    const { cluster } = environment
    const { topic } = input
    const clock = this.#clock
    const hasFetched = async (partition?: number): Promise<boolean> =>
      (await environment.countRequests({ api: 'Fetch', topic, partition })) > 0
    if (!(await clock.until(this.#timeoutMs, hasFetched))) {
      const text = `the application did not fetch from ${quote(topic)} within ${formatMs(this.#timeoutMs)}`
      throw new KafketteError('APPLICATION', supervisor.withOutput(text))
    }
    const partitions = (await cluster.admin.topics.describeByMetadata([topic]))[0]?.partitions ?? []
    await clock.until(ASSIGNMENT_MS, async () =>
      (await Promise.all(partitions.map(({ partition }) => hasFetched(partition)))).every(Boolean),
    )
    const steps = this.#faults.length + 1
    const { scenario } = this.#options
    const [delivery] = this.#hasRequests() ? deliveriesOf(scenario) : []
    const countForwarded = delivery === undefined ? null : this.#traffic.sentCounter(delivery)
    this.#feed = new InputFeed({
      cluster,
      clock,
      input,
      partitions: partitions.length,
      steps,
      countForwarded,
    })
    this.#feed.advance()
    this.#feed.run().catch((error: unknown) => clock.abort(error))
  }

  async #drain(feed: InputFeed, watch: OutputWatch, supervisor: Supervisor): Promise<void> {
    await feed.finish()
    const { deliveries, isStalled } = await watch.drain(feed.positions)
    const text = `The application made no progress for ${formatMs(this.#timeoutMs)}, although the cluster was healthy and input remained`
    if (isStalled) this.#judge.fail('stalled', supervisor.withOutput(text))
    this.#judge.checkDeliveries(deliveries)
  }

  /** A run proves nothing about the faults that did not fire. */
  #findMissedFault(): string | null {
    const { faults } = this.#options
    const missed = this.#faults.filter(({ firedMs }) => firedMs === null)
    const required = missed.find(({ number }) =>
      faults.some((each) => each.number === number && each.fault.optional !== true),
    )
    const shown = required ?? (missed.length === faults.length ? missed[0] : undefined)
    if (shown === undefined) return null
    const reason = `fault ${shown.number} (${shown.description}) did not fire: ${shown.missed}`
    return required === undefined ? `no fault fired; ${reason}` : reason
  }

  /** Returns the problem if the application did not stop properly. */
  async #close(): Promise<string | null> {
    this.#clock.abort(new KafketteError('STOPPED', 'the run has ended'))
    this.#traffic.dropHeld()
    const problems: string[] = []
    const note = (error: unknown): void => void problems.push(messageOf(error))
    await this.#watch?.[Symbol.asyncDispose]().then(undefined, note)
    await this.#supervisor?.stop(FINAL_GRACE_MS).catch(note)
    // The run's clock has been aborted.
    if (this.#isSetUp) await this.#call('teardown', new RunClock()).catch(note)
    await this.#environment.stop(note)
    return problems[0] ?? null
  }

  /** Whether the runner sees every request between the input and the outputs. */
  #hasRequests(): boolean {
    const { scenario } = this.#options
    return isInline(scenario) && !deliveriesOf(scenario).some((each) => isRemote(each, scenario))
  }

  #hasFaultFired(): boolean {
    return this.#faults.some(({ firedMs }) => firedMs !== null)
  }

  /** The schedule's active faults, and their effects on the cluster. */
  #listFaults(ofCluster: readonly FaultState[]): readonly FaultState[] {
    const active = this.#faults
      .filter(({ firedMs, endedMs }) => firedMs !== null && endedMs === null)
      .map(({ number, description }) => {
        return {
          id: String(number),
          text: `Fault ${number}: ${description}`,
          hits: null,
          undo: null,
        }
      })
    return [...active, ...ofCluster]
  }

  #evidence(): RunEvidence {
    const { aborted = [], positions = [] } = this.#feed ?? {}
    return {
      evidence: this.#traffic.evidence,
      faults: this.#faults,
      hasRequests: this.#hasRequests(),
      abortedCopyOf: ({ partition, offset }) =>
        aborted.find(
          ({ index }) =>
            positions[index]?.partition === partition && positions[index].offset === offset,
        ),
    }
  }

  /** Unlike other progress, these steps are part of a violation's timeline. */
  #log(text: string, step: ScenarioStep): void {
    const fault = step.kind === 'fault' ? step.fault : null
    this.#traffic.evidence.push({ kind: 'action', atMs: this.#clock.nowMs(), text, fault })
    const isInjection = fault !== null && !this.#logged.has(fault)
    if (isInjection) this.#logged.add(fault)
    this.#progress(text, step, isInjection)
  }

  #progress(message: string, step: ScenarioStep, isInjection = false): void {
    if (this.#clock.signal.aborted) return
    const text = this.#redactor.redact(message)
    const { viewer, onProgress } = this.#options
    const atMs = this.#clock.nowMs()
    if (isInjection) viewer?.feed.noteFault(atMs, text)
    else viewer?.feed.noteAction(atMs, text)
    onProgress?.({ ...step, atMs, text })
  }
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
