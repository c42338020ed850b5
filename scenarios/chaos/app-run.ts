import type { FaultState } from '../../fixture/observer/model/frame.ts'
import type { RunViewer } from '../../fixture/internal.ts'
import { parseDurationMs } from '../../src/base/duration.ts'
import type { RecordedEvent } from '../../fixture/index.ts'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import { outcomeOf, type RunOutcome } from './app-outcome.ts'
import { AppSession, type Flow } from './app-session.ts'
import type { Observation } from './verdict/baseline-model.ts'
import type { Baseline, BaselineRun } from './verdict/baseline.ts'
import { coverageOf, findMissedFault, findUntested } from './verdict/coverage.ts'
import { RunEnvironment } from './environment.ts'
import type { RunEvidence } from './verdict/explain.ts'
import { runSetupCommand, type HookContext } from './external/hook-command.ts'
import { checkFigures } from './figures.ts'
import { randomFirstId, type InputPlan } from './input/input-records.ts'
import { Judge } from './verdict/judge.ts'
import type { Figures, ScenarioEvent, ScenarioStep } from './report.ts'
import { EVIDENCE_APIS } from './watch/request-evidence.ts'
import { findRiskySettings } from './verdict/risky-settings.ts'
import { RunChecks } from './run-checks.ts'
import { formatMs, RunClock } from './run-clock.ts'
import { actsOnApp, expectationsOf, inputOf, isInline, requestsOf } from './scenario-fields.ts'
import { createRedactor, redactFindings } from './scenario-secrets.ts'
import type { Hook, RunContext, Scenario, ScheduledFault } from './scenario.ts'
import { emptyReport, hasKinds, Schedule, type NumberedFault } from './faults/schedule.ts'
import { securityEnvironment, type SecurityEnvironment } from './app/security-env.ts'
import { AppFailure, type Supervisor } from './app/supervisor.ts'
import { Traffic } from './watch/traffic.ts'

/** Longer than the clients' default session timeouts, which a group may have to wait for. */
const DEFAULT_TIMEOUT = '60s'
const REPLAY_HINT =
  '. The baseline had the same input; if the application remembers it, pass --setup to reset that state, or --no-baseline'

export interface AppRunOptions {
  readonly scenario: Scenario
  readonly seed: number
  readonly faults: readonly NumberedFault[]
  /** `learning` makes this a baseline run. */
  readonly baseline?: Baseline | 'learning'
  /** By default, the records are generated for as long as faults remain. */
  readonly plan?: Partial<InputPlan>
  readonly signal?: AbortSignal
  readonly onProgress?: (event: ScenarioEvent) => void
  readonly onOutput?: (text: string) => void
  /** Records the run. The caller begins it, and decides whether to keep it. */
  readonly viewer?: RunViewer
}

/** Runs one schedule on a new cluster. Rejects only if `signal` is aborted. */
export function runApp(options: AppRunOptions): Promise<BaselineRun> {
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
  #security: SecurityEnvironment | undefined
  #observations: readonly Observation[] = []
  readonly #plan: InputPlan
  readonly #session: AppSession
  readonly #checks: RunChecks

  constructor(options: AppRunOptions) {
    this.#options = options
    this.#clock = new RunClock(options.signal)
    this.#traffic = new Traffic(this.#clock)
    this.#redactor = createRedactor(options.scenario)
    this.#timeoutMs = parseDurationMs(options.scenario.timeout ?? DEFAULT_TIMEOUT)
    this.#faults = options.faults.map(emptyReport)
    const environment = new RunEnvironment(options.scenario)
    this.#environment = environment
    const { scenario, baseline = null, plan, faults } = options
    const isExternal =
      scenario.workload !== undefined || expectationsOf(scenario).some((each) => 'sink' in each)
    const hasSharedKeys = inputOf(scenario)?.keys !== undefined
    const firstId = baseline !== null || isExternal || hasSharedKeys ? randomFirstId() : null
    this.#plan = { firstId, count: null, ...plan }
    this.#session = new AppSession({
      scenario,
      environment,
      baseline,
      clock: this.#clock,
      traffic: this.#traffic,
      plan: this.#plan,
      steps: faults.length,
      timeoutMs: this.#timeoutMs,
      onProgress: (text, step) => this.#progress(text, step),
    })
    this.#checks = new RunChecks({
      scenario,
      faults,
      environment,
      reports: this.#faults,
      session: this.#session,
      traffic: this.#traffic,
      judge: this.#judge,
      clock: this.#clock,
      timeoutMs: this.#timeoutMs,
    })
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

  async run(): Promise<BaselineRun> {
    const { seed, signal, viewer, scenario, faults, baseline } = this.#options
    const judge = this.#judge
    let error: string | null = null
    try {
      await this.#environment.start(seed, this.#clock.signal, (event) => this.#onEvent(event))
      this.#watch = await viewer?.watchCluster(this.#environment.cluster, {
        nowMs: () => this.#clock.nowMs(),
        listFaults: (ofCluster) => this.#listFaults(ofCluster),
      })
      await this.#clock.unlessAborted(this.#test())
      error = findMissedFault(faults, this.#faults)
    } catch (thrown) {
      const reason: unknown = this.#clock.signal.aborted ? this.#clock.signal.reason : thrown
      if (reason instanceof AppFailure && this.#checks.hasFaultFired()) {
        this.#checks.failProgress('crashed', capitalize(reason.message))
      } else error = messageOf(reason)
    }
    const { violation } = judge
    const checks = [...judge.checks]
    // A reason may quote the application's output.
    const reports = this.#faults.map(({ missed, ...fault }) => ({
      ...fault,
      missed: missed && this.#redactor.redact(missed),
    }))
    const coverage = coverageOf(faults, reports)
    const endMs = this.#clock.nowMs()
    const stopError = await this.#close()
    signal?.throwIfAborted()
    error ??= stopError
    const doubt = judge.doubt ?? findUntested(scenario, faults, this.#faults)
    const verdict = error !== null ? 'error' : doubt === null ? 'pass' : 'inconclusive'
    error = violation === null ? (error ?? doubt) : null
    const warnings = [
      ...judge.warnings,
      ...(this.#session.supervisor?.warnings ?? []),
      ...findRiskySettings(this.#traffic.evidence, this.#session.profile.choosesClientSettings),
    ]
    const outcome: RunOutcome = {
      seed,
      verdict: violation === null ? verdict : 'fail',
      tookMs: this.#clock.nowMs(),
      ...redactFindings(this.#redactor, { error, violation, checks }),
      faults: reports,
      ...(coverage.length > 0 && { coverage }),
      ...(typeof baseline === 'object' && {
        baseline: baseline.models.map(({ summary }) => summary),
      }),
      ...(warnings.length > 0 && { warnings: warnings.map((text) => this.#redactor.redact(text)) }),
      ...(this.#session.hasRequests && { observed: this.#traffic.use }),
      ...(this.#figures !== undefined && { figures: this.#figures }),
      crashes: this.#session.supervisor?.crashes ?? 0,
    }
    viewer?.conclude(outcomeOf(outcome, endMs))
    return { outcome, observations: this.#observations, plan: this.#plan }
  }

  async #test(): Promise<void> {
    const { scenario, baseline, onOutput } = this.#options
    const session = this.#session
    const flow = await session.start(await this.#prepare(this.#environment), {
      onOutput,
      restartsFunction: hasKinds(this.#options.faults),
      hasFaultFired: () => this.#checks.hasFaultFired(),
      isUnderFault: () =>
        this.#faults.some(({ firedMs, endedMs }, index) => {
          const { fault } = this.#options.faults[index] as NumberedFault
          return firedMs !== null && endedMs === null && !actsOnApp(fault)
        }),
      log: (text) => this.#log(text, { kind: 'app-exited' }),
    })
    const supervisor = session.supervisor as Supervisor
    await session.workload?.awaitAccepted(1)
    if (baseline === 'learning' && flow !== null) {
      await this.#call('ready')
      this.#observations = await this.#checks.observe(flow, supervisor)
      return
    }
    const silence = (await flow?.watch.awaitFirstOutput()) ?? null
    if (silence !== null) {
      const isReplay = typeof baseline === 'object' && baseline.replay !== null
      throw new KafketteError(
        'APPLICATION',
        supervisor.withOutput(silence + (isReplay ? REPLAY_HINT : '')),
      )
    }
    if (session.workload !== null) await supervisor.tracker.probePorts()
    await this.#call('ready')
    this.#progress('The application is running', { kind: 'app-running' })
    await this.#injectFaults(flow, supervisor)
    if (this.#judge.violation !== null) return
    await this.#awaitHealth()
    if (flow === null) await supervisor.stop(this.#timeoutMs)
    else await this.#checks.drain(flow, supervisor)
    await this.#call('settle')
    for (const each of expectationsOf(scenario)) {
      if (!('check' in each)) continue
      const checked = this.#judge.checkCustom(each, this.#environment.cluster, this.#run)
      await this.#clock.noteIfLate(this.#timeoutMs, `check "${each.name}"`, checked, this.#run.log)
    }
    if (scenario.figures !== undefined)
      this.#figures = checkFigures(await this.#call('figures'), this.#redactor)
  }

  async #injectFaults(flow: Flow | null, supervisor: Supervisor): Promise<void> {
    const { scenario, faults } = this.#options
    const { outputs, progress, feed } = this.#session
    if (flow !== null && hasKinds(faults)) await this.#checks.warmUp(flow, supervisor)
    await this.#session.connectors?.awaitSourceOffsets()
    if (this.#judge.violation !== null) return
    await new Schedule({
      ...{ scenario, supervisor, outputs, progress, feed },
      environment: this.#environment,
      clock: this.#clock,
      timeoutMs: this.#timeoutMs,
      run: this.#run,
      traffic: this.#traffic,
      source: flow?.source ?? null,
      catchUp: flow?.catchUp ?? null,
      log: (text, step) => this.#log(text, step),
      warn: (text) => void this.#judge.warnings.push(text),
      hasViolation: async (step) => flow !== null && this.#checks.checkStep(flow, supervisor, step),
    }).run(faults, this.#faults)
  }

  async #awaitHealth(): Promise<void> {
    const environment = this.#environment
    // A scenario with several clusters may lose its first one for good.
    const isLost =
      environment.clusters.size > 1 && !environment.cluster.brokers.some((each) => each.isRunning)
    if (!isLost && !(await this.#clock.until(this.#timeoutMs, () => environment.isStable()))) {
      // This throws an error that describes the state of the cluster.
      await environment.cluster.until.quiet({ timeoutMs: 1 })
    }
    const health = isLost ? 'The faults have ended' : 'The cluster is healthy'
    this.#progress(`${health}; checking the results`, { kind: 'checking' })
  }

  /** Calls a function of the scenario, if it has one, within the scenario's timeout. */
  async #call(
    name: 'setup' | 'ready' | 'settle' | 'figures' | 'teardown',
    clock = this.#clock,
  ): Promise<unknown> {
    const hook = this.#options.scenario[name] as Hook | undefined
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
    throw new KafketteError('APPLICATION', this.#session.supervisor?.withOutput(text) ?? text)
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
  async #prepare(environment: RunEnvironment): Promise<HookContext> {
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
    this.#security = await securityEnvironment(cluster)
    const context = {
      cluster,
      run: () => this.#run,
      env: {
        ...cluster.env,
        ...this.#security.env,
        KAFKETTE_FIRST_ID: `${this.#plan.firstId ?? 1}`,
      },
      timeoutMs: this.#timeoutMs,
      signal: this.#clock.signal,
    }
    if (typeof scenario.setup === 'object') await runSetupCommand(scenario.setup, context)
    else this.#run = { ...this.#run, state: await this.#call('setup') }
    this.#isSetUp = true
    if (isInline(scenario)) {
      const triggers = faults.flatMap(({ fault }) => requestsOf(fault))
      this.#traffic.watch(cluster, new Set([...EVIDENCE_APIS, ...triggers]), environment.appIds)
    }
    await environment.startLinks()
    await Promise.all((scenario.connectors ?? []).map((settings) => cluster.connect.run(settings)))
    return context
  }

  /** Returns the problem if the application did not stop properly. */
  async #close(): Promise<string | null> {
    this.#clock.abort(new KafketteError('STOPPED', 'the run has ended'))
    this.#traffic.dropHeld()
    const problems: string[] = []
    const note = (error: unknown): void => void problems.push(messageOf(error))
    await this.#watch?.[Symbol.asyncDispose]().then(undefined, note)
    await this.#session.stop(note)
    this.#security?.remove()
    // The run's clock has been aborted.
    if (this.#isSetUp) await this.#call('teardown', new RunClock()).catch(note)
    await this.#environment.stop(note)
    return problems[0] ?? null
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
    const { feed, workload, supervisor, hasRequests } = this.#session
    const numbersOf = (...names: readonly ScheduledFault['fault'][]): readonly number[] =>
      this.#options.faults.flatMap(({ fault, number }) =>
        names.includes(fault.fault) ? number : [],
      )
    return {
      evidence: this.#traffic.evidence,
      faults: this.#faults,
      hasRequests,
      isConnect: this.#session.connectors !== null,
      extras: feed?.extras,
      acceptedMs: workload?.acceptedMs,
      shutdowns: supervisor?.shutdowns,
      dependencyFaults: numbersOf('dependency', 'registry-outage'),
      rebalanceFaults: numbersOf('scale-out', 'scale-in', 'rebalance'),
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
