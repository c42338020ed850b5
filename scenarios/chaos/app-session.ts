// The application's part of a run: its processes, its inputs and its outputs.
import { describeRebalances } from '../../fixture/internal.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { profileOf, type AppProfile } from './app-profile.ts'
import type { Baseline } from './verdict/baseline.ts'
import { CatchUp } from './watch/catch-up.ts'
import { ConnectorApp } from './connect/connector-app.ts'
import type { RunEnvironment } from './environment.ts'
import type { HookContext } from './external/hook-command.ts'
import { InputFeed, type Source } from './input/input-feed.ts'
import { isGenerated, type InputPlan } from './input/input-records.ts'
import { wasReadUncommitted } from './watch/evidence.ts'
import { OutputWatch } from './watch/output-watch.ts'
import { Outputs } from './watch/outputs.ts'
import { Progress } from './watch/progress.ts'
import { quote, type Item } from './record-id.ts'
import type { ScenarioStep } from './report.ts'
import { formatMs, type RunClock } from './run-clock.ts'
import { connectorAppOf, deliveriesOf, inputOf, isInline, isRemote } from './scenario-fields.ts'
import type { Input, Scenario } from './scenario.ts'
import { Supervisor, type SupervisorOptions } from './app/supervisor.ts'
import type { Traffic } from './watch/traffic.ts'
import { WorkloadFeed } from './input/workload-feed.ts'

/** After the first Fetch, how long to wait for the application to fetch the other partitions. */
const ASSIGNMENT_MS = 2000
/** The time between SIGTERM and SIGKILL once the verdict no longer depends on the application. */
const FINAL_GRACE_MS = 200
/** Unless the scenario has a timeout: how long a consumer may send no requests at all. */
const SILENCE_MS = 20_000

export interface SessionOptions {
  readonly scenario: Scenario
  readonly environment: RunEnvironment
  readonly clock: RunClock
  readonly traffic: Traffic
  readonly plan: InputPlan
  /** `learning` in a baseline run. */
  readonly baseline: Baseline | 'learning' | null
  /** The number of faults. */
  readonly steps: number
  readonly timeoutMs: number
  readonly onProgress: (text: string, step: ScenarioStep) => void
}

/** What exists only if the scenario has an input or a workload. */
export interface Flow {
  readonly source: Source
  readonly watch: OutputWatch
  readonly catchUp: CatchUp
}

export class AppSession {
  readonly outputs: Outputs
  readonly progress: Progress
  readonly profile: AppProfile
  supervisor: Supervisor | null = null
  connectors: ConnectorApp | null = null
  feed: InputFeed | null = null
  workload: WorkloadFeed | null = null
  readonly #options: SessionOptions
  readonly #assigned = new Map<string, string>()
  readonly #aliases = new Map<string, string>()

  /** The caller must call `stop`, even if `start` fails. */
  constructor(options: SessionOptions) {
    const { scenario, environment, timeoutMs, traffic } = options
    this.#options = options
    this.profile = profileOf(scenario)
    this.outputs = new Outputs({ scenario, environment, timeoutMs, written: traffic.written })
    this.progress = new Progress(traffic, this.outputs)
  }

  /** Whether the runner sees every request between the input and the outputs. */
  get hasRequests(): boolean {
    const { scenario } = this.#options
    return isInline(scenario) && !deliveriesOf(scenario).some((each) => isRemote(each, scenario))
  }

  /** Opens the sinks, starts the application, and begins to feed it. */
  async start(
    context: HookContext,
    supervision: Pick<
      SupervisorOptions,
      'hasFaultFired' | 'isUnderFault' | 'restartsFunction' | 'log' | 'onOutput'
    >,
  ): Promise<Flow | null> {
    const { scenario, environment, clock, timeoutMs, plan, baseline } = this.#options
    const input = inputOf(scenario)
    const firstId = input === null || isGenerated(input) ? plan.firstId : null
    const app = connectorAppOf(scenario)
    const connectors =
      app && new ConnectorApp(app, { cluster: environment.cluster, clock, timeoutMs })
    this.connectors = connectors
    await connectors?.prepare(context.run())
    await this.outputs.open(context, (index) => ({
      firstId,
      needsWholeWords: this.profile.hasHexTokens && input === null,
      isBaseline: baseline === 'learning',
      model: baseline === 'learning' ? null : baseline?.models[index],
      ...(input === null && { assigned: this.#assigned, aliases: this.#aliases }),
    }))
    const env = { ...context.env, ...this.outputs.env }
    const common = { scenario, environment, clock, timeoutMs, connectors }
    const supervisor = new Supervisor({ ...common, ...supervision, run: context.run(), env })
    this.supervisor = supervisor
    await supervisor.start()
    // A service may connect only when it gets its first request.
    if (scenario.workload === undefined) await this.#awaitConnection(supervisor)
    const source =
      input === null
        ? this.#openWorkload(context, supervisor)
        : await this.#openFeed(input, supervisor)
    if (source === null) return null
    source.advance()
    source.run().catch((error: unknown) => clock.abort(error))
    return this.#flowOf(source, supervisor)
  }

  /** Stops everything, even if a part fails to stop. */
  async stop(onError: (error: unknown) => void): Promise<void> {
    await this.workload?.close().catch(onError)
    await this.supervisor?.stop(FINAL_GRACE_MS).catch(onError)
    await this.outputs.close().catch(onError)
    await this.connectors?.stop().catch(onError)
  }

  async #awaitConnection(supervisor: Supervisor): Promise<void> {
    const { environment, clock, timeoutMs } = this.#options
    if (await clock.until(timeoutMs, () => environment.hasConnected())) return
    const text =
      `the application did not connect within ${formatMs(timeoutMs)}; ` +
      'it must take its brokers from KAFKA_BOOTSTRAP_SERVERS or cluster.bootstrapServers'
    throw new KafketteError('APPLICATION', supervisor.withOutput(text))
  }

  #openWorkload(context: HookContext, { instances }: Supervisor): WorkloadFeed | null {
    const { scenario, clock, plan } = this.#options
    if (scenario.workload === undefined) return null
    const ports = (): readonly number[] => {
      const running = instances.filter(({ app, isOnTrial }) => app.isRunning && !isOnTrial)
      const all = (running.length > 0 ? running : instances).map(({ port }) => port)
      return all.length > 0 ? all : [0]
    }
    const onAssigned = (id: string, assignedId: string): void => {
      const earlier = this.#assigned.get(assignedId)
      if (earlier !== undefined) {
        const text = `the service assigned the ID ${quote(assignedId)} to both ${earlier} and ${id}, but assigned IDs must be unique`
        clock.abort(new KafketteError('APPLICATION', text))
      }
      this.#assigned.set(assignedId, id)
      this.#aliases.set(id, assignedId)
    }
    const countBacklog = this.#backlogCounter(() => this.workload?.items ?? [])
    return (this.workload = new WorkloadFeed(scenario.workload, context, {
      clock,
      plan,
      ports,
      onAssigned,
      isBehind: () => this.profile.slowsWorkload && countBacklog() > 0,
    }))
  }

  /** The feed waits for the application's fetches, because it may start at the latest offset. */
  async #openFeed(input: Input, supervisor: Supervisor): Promise<InputFeed> {
    const { environment, clock, timeoutMs, plan, steps } = this.#options
    const { cluster } = environment
    const { topic } = input
    const hasFetched = async (partition?: number): Promise<boolean> =>
      (await environment.countFetches({ topic, partition })) > 0
    if (!(await clock.until(timeoutMs, hasFetched))) {
      const text = `the application did not fetch from ${quote(topic)} within ${formatMs(timeoutMs)}`
      throw new KafketteError('APPLICATION', supervisor.withOutput(text))
    }
    const partitions = (await cluster.admin.topics.describeByMetadata([topic]))[0]?.partitions ?? []
    await clock.until(ASSIGNMENT_MS, async () =>
      (await Promise.all(partitions.map(({ partition }) => hasFetched(partition)))).every(Boolean),
    )
    const countBacklog = this.#backlogCounter(() => feed.items)
    const options = { cluster, clock, input, plan, countBacklog }
    const feed: InputFeed = new InputFeed({
      ...options,
      partitions: partitions.length,
      steps: steps + 1,
    })
    return (this.feed = feed)
  }

  /** Returns a function that counts the unprocessed inputs, or 0 if the input should not slow down. */
  #backlogCounter(items: () => readonly Item[]): () => number {
    const { clock } = this.#options
    const { records, quietMs } = this.profile.backlog
    let [backlog, seen, progressMs] = [[] as readonly Item[], 0, 0]
    return () => {
      if (!this.hasRequests || this.outputs.targets.length === 0) return 0
      this.progress.update()
      const before = [...backlog, ...items().slice(seen)]
      backlog = before.filter((item) => !this.progress.isDone(item))
      seen = items().length
      if (backlog.length < before.length) progressMs = clock.nowMs()
      return backlog.length > records && clock.nowMs() - progressMs < quietMs ? backlog.length : 0
    }
  }

  #flowOf(source: Source, supervisor: Supervisor): Flow {
    const { scenario, environment, clock, timeoutMs, traffic, onProgress } = this.#options
    const { outputs, progress } = this
    const onWaiting = (text: string): void => onProgress(text, { kind: 'waiting' })
    const { pollMs, hasStages, needsEndlessInput } = this.profile
    const common = { clock, source, timeoutMs, onWaiting, pollMs }
    const isStage = (topic: string): boolean =>
      hasStages &&
      !outputs.targets.some(
        (target) => topic === target.place || (target.covers(topic) && !traffic.fetched.has(topic)),
      )
    const watch = new OutputWatch({
      ...common,
      environment,
      outputs,
      needsEndlessInput,
      isSingleStage: () => this.hasRequests && ![...traffic.written].some(isStage),
      areStagesDrained: async () => {
        if (!this.hasRequests) return null
        progress.update()
        // Kafka Streams commits no offsets for a changelog.
        const tails = progress.tailsOf(
          [...traffic.written].filter((topic) => isStage(topic) && !topic.endsWith('-changelog')),
        )
        return (await environment.findUncommitted(tails)).length === 0
      },
      lacksCommits: () =>
        scenario.allowUntested?.includes('commits') === true && !traffic.use.hasCommitted,
      aborted: () => this.#visibleAborted(),
    })
    const catchUp = new CatchUp({
      ...common,
      progress,
      supervisor,
      silenceMs: scenario.timeout === undefined ? SILENCE_MS : timeoutMs,
      lastFetchMs: () => traffic.lastFetchMs,
      rebalances: () => describeRebalances(environment.cluster.brokers),
    })
    return { source, watch, catchUp }
  }

  /** An aborted copy has the ID of a real input, so it counts only if it was read uncommitted. */
  #visibleAborted(): readonly Item[] {
    const { evidence } = this.#options.traffic
    return (this.feed?.extras ?? [])
      .filter(
        ({ isAborted, original, item }) =>
          isAborted && (original === null || wasReadUncommitted(evidence, item)),
      )
      .map(({ item }) => item)
  }
}
