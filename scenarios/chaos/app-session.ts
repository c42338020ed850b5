// The application's part of a run: its processes, its inputs and its outputs.
import { KafketteError } from '../../src/base/errors.ts'
import { withOutput, type Application, type ApplicationOptions } from './app/application.ts'
import { Supervisor } from './app/supervisor.ts'
import type { LearnedBaseline } from './baseline.ts'
import { ConnectorApp } from './connect/connector-app.ts'
import { Workers } from './connect/workers.ts'
import type { RunEnvironment } from './environment.ts'
import type { HookContext } from './external/hook-command.ts'
import { formatMs } from './format-ms.ts'
import { isActive } from './history/fault-record.ts'
import { eventsOf } from './history/history.ts'
import { InputFeed } from './input/input-feed.ts'
import { InputRecords, isGenerated, type InputPlan } from './input/input-records.ts'
import type { Source } from './input/source.ts'
import { WorkloadFeed } from './input/workload-feed.ts'
import { quote, type Item } from './record-id.ts'
import type { ScenarioStep } from './report.ts'
import type { RunFlow } from './run-lifecycle.ts'
import {
  commandOf,
  connectorAppOf,
  deliveriesOf,
  hasEffect,
  hasInvalidInput,
  inputOf,
  isInline,
  isRemote,
} from './scenario-fields.ts'
import type { Input, Scenario } from './scenario.ts'
import type { Rules } from './verdict/rules.ts'
import { awaitAssignment, noFetchError } from './watch/assignment.ts'
import type { BaselineWatchOptions } from './watch/baseline-watch.ts'
import { CatchUp } from './watch/catch-up.ts'
import { Completion } from './watch/completion.ts'
import { Outputs } from './watch/outputs.ts'
import { ApplicationProgress } from './watch/progress.ts'
import { OutputReader, type ReaderOptions } from './watch/reader.ts'
import type { Traffic } from './watch/traffic.ts'
import { openWorkload } from './external/workload.ts'
import type { InputCluster } from './input/input-cluster.ts'
import { lacksGracefulStop } from './faults/platform-limits.ts'

/** The time between SIGTERM and SIGKILL once the verdict no longer depends on the application. */
const FINAL_GRACE_MS = 200
/** When the input returns to its full rate. The newest records may not have been fetched yet. */
const BATCH = { idleMs: 3000, maxRecords: 1000, unfetched: 15 }
/** Unless the scenario has a timeout: how long a consumer may send no requests at all. */
const SILENCE_MS = 20_000
/** How long an output may follow its commit before the runner restarts the application to look for it. */
const PATIENCE_MS = 2000
/** Replaces `PATIENCE_MS` if there are no commits, as in a service with an outbox. */
const UNCOMMITTED_PATIENCE_MS = 10_000

export interface SessionOptions extends Omit<ApplicationOptions, 'log'> {
  readonly traffic: Traffic
  readonly plan: InputPlan
  /** `learning` in a baseline run. */
  readonly baseline: LearnedBaseline | 'learning' | null
  readonly earlierIds: readonly number[]
  readonly log: (text: string, step: ScenarioStep) => void
}

/** The components that exist only if the scenario has an input or a workload. */
export type InputFlow = RunFlow & { readonly catchUp: CatchUp }

type FlowParts = Omit<ReaderOptions, 'feed'> &
  Pick<SessionOptions, 'scenario' | 'baseline' | 'log'> & {
    readonly app: Application
    readonly environment: Partial<Pick<RunEnvironment, 'describeRebalances'>>
  }

/** The rules that the scenario declares. A session adds its targets. */
export function rulesOf(scenario: Scenario, plan: InputPlan): Rules {
  const { app, workload, allowUntested = [], ignoreTopics = [] } = scenario
  const input = inputOf(scenario)
  const isFinite = input !== null && new InputRecords(input, plan, 1).count !== null
  const process = commandOf(scenario) === null ? 'connectors' : 'command'

  return {
    targets: [],
    input: isFinite ? 'finite' : (input ?? workload) === undefined ? 'none' : 'unlimited',
    hasUndecodable: hasInvalidInput(scenario),
    app: app === undefined ? 'none' : typeof app === 'function' ? 'function' : process,
    hasRequests:
      isInline(scenario) && !deliveriesOf(scenario).some((each) => isRemote(each, scenario)),
    allowUntested,
    ignoreTopics,
    accept: scenario.accept,
  }
}

export class AppSession {
  readonly app: Application
  readonly workers: Workers
  readonly outputs: Outputs
  readonly progress: ApplicationProgress
  readonly rules: Rules
  feed: InputFeed | null = null
  workload: WorkloadFeed | null = null
  readonly #options: SessionOptions
  readonly #assigned = new Map<string, string>()
  readonly #aliases = new Map<string, string>()

  /** The caller must call `stop`, even if `start` fails. */
  constructor(options: SessionOptions) {
    const { scenario, environment, clock, history, traffic, plan, log } = options
    this.#options = options
    const decodesSql = history.faults.some(({ fault }) => hasEffect(fault, 'reject-write'))
    this.outputs = new Outputs({ ...options, decodesSql })
    this.progress = new ApplicationProgress(traffic, this.outputs)

    const connectors = connectorAppOf(scenario)
    const appOptions = { ...options, log: (text: string) => log(text, { kind: 'app-exited' }) }
    this.workers = new Workers(
      environment,
      clock,
      connectors && history,
      connectors !== null && lacksGracefulStop(scenario),
    )
    this.app =
      connectors === null
        ? new Supervisor(appOptions)
        : new ConnectorApp(connectors, this.workers, appOptions)

    const rules = rulesOf(scenario, plan)
    const ignoreTopics = [...rules.ignoreTopics, ...this.app.ownTopics]
    this.rules = { ...rules, targets: this.outputs.targets, ignoreTopics }
  }

  get tables(): ConnectorApp['tables'] {
    return this.app instanceof ConnectorApp ? this.app.tables : undefined
  }

  /** Opens the sinks, starts the application, and begins to feed it. */
  async start(context: HookContext): Promise<InputFlow | null> {
    const { scenario, clock, history, plan, baseline, earlierIds } = this.#options
    const input = inputOf(scenario)

    await this.app.prepare?.()
    clock.signal.throwIfAborted()
    await this.outputs.open(context, (index) => ({
      firstId: input === null || isGenerated(input) ? plan.firstId : null,
      earlierIds,
      countStarts: () =>
        eventsOf(history, 'process').filter((it) => it.change === 'started').length,
      tracker: this.tables?.trackerOf(index),
      // The records of a source connector may have hexadecimal tokens.
      needsWholeWords: this.rules.app === 'connectors' && input === null,
      isBaseline: baseline === 'learning',
      model: baseline === 'learning' ? null : baseline?.models[index],
      ...(input === null && { assigned: this.#assigned, aliases: this.#aliases }),
    }))

    await this.app.start({ ...context.env, ...this.outputs.env })
    // A service may connect only when it gets its first request.
    if (scenario.workload === undefined) await this.#awaitConnection()

    const source = input === null ? this.#openWorkload(context) : await this.#openFeed(input)
    if (source === null) return null
    this.outputs.watchDatabase(() => this.#isWarmingUp())
    source.advance()
    source.run().catch((error: unknown) => clock.abort(error))
    return this.#flowOf(source)
  }

  /** Stops everything, even if a part fails to stop. */
  async stop(onError: (error: unknown) => void): Promise<void> {
    await this.workload?.close().catch(onError)
    await this.app.stop(FINAL_GRACE_MS).catch(onError)
    await this.outputs.close().catch(onError)
    await this.app.cleanUp?.().catch(onError)
  }

  /** False while a process starts, because a migration may use another address than the inputs do. */
  #isWarmingUp(): boolean {
    const { history, traffic } = this.#options
    const startedMs = eventsOf(history, 'process').at(-1)?.atMs ?? 0
    const hasFaults = eventsOf(history, 'state').some(({ state }) => state === 'injecting')
    return !hasFaults && traffic.lastFetchMs >= startedMs
  }

  async #awaitConnection(): Promise<void> {
    const { environment, clock, timeoutMs } = this.#options
    if (await clock.until(timeoutMs, () => environment.hasConnected())) return
    const text =
      `the application did not connect within ${formatMs(timeoutMs)}; ` +
      'it must take its brokers from KAFKA_BOOTSTRAP_SERVERS or cluster.bootstrapServers'
    throw new KafketteError('APPLICATION', withOutput(this.app, text))
  }

  #openWorkload(context: HookContext): WorkloadFeed | null {
    const { scenario, clock, plan, timeoutMs } = this.#options
    const { workload } = scenario
    if (workload === undefined) return null

    const ports = (): readonly number[] => {
      const all = this.app.listPorts?.() ?? []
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
    return (this.workload = new WorkloadFeed((events) => openWorkload(workload, context, events), {
      timeoutMs,
      clock,
      plan,
      ports,
      onAssigned,
      isBehind: () => this.rules.app === 'connectors' && countBacklog() > 0,
    }))
  }

  /** The feed waits for the application's fetches, because it may start at the latest offset. */
  async #openFeed(input: Input): Promise<InputFeed> {
    const { environment, clock, timeoutMs, plan, history } = this.#options
    const { topic } = input
    if (!(await clock.until(timeoutMs, () => environment.hasFetched(topic)))) {
      const text = `the application did not fetch from ${quote(topic)} within ${formatMs(timeoutMs)}`
      throw await noFetchError(environment, this.app, text)
    }
    const partitions = await awaitAssignment(environment, clock, topic)
    const countBacklog = this.#backlogCounter(() => feed.items)
    const { tables } = this
    const encode: InputCluster['encode'] | undefined =
      tables?.shapesInput === true ? (_, records) => tables.encode(records) : undefined
    const options = {
      cluster: { ...environment.inputCluster(clock.signal), ...(encode && { encode }) },
      clock,
      input,
      plan,
      countBacklog,
      generations: history.generations,
    }
    const feed: InputFeed = new InputFeed({
      ...options,
      partitions: partitions.length,
      steps: history.faults.length + 1,
    })
    return (this.feed = feed)
  }

  /** Returns a function that counts the unprocessed inputs, or 0 if the input should not slow down. */
  #backlogCounter(items: () => readonly Item[]): () => number {
    const { clock } = this.#options
    const { records, quietMs } = this.app.pacing.backlog
    let backlog: readonly Item[] = []
    let seen = 0
    let progressMs = 0

    return () => {
      if (!this.rules.hasRequests || this.outputs.targets.length === 0) return 0
      this.progress.update()
      const before = [...backlog, ...items().slice(seen)]
      backlog = before.filter((item) => !this.progress.isDone(item) || this.progress.isAhead(item))
      seen = items().length
      if (backlog.length < before.length) progressMs = clock.nowMs()

      const idleMs = clock.nowMs() - progressMs
      const isBehind =
        backlog.length > records && idleMs < quietMs && !this.#mayAwaitBatch(backlog, idleMs)
      return isBehind ? backlog.length : 0
    }
  }

  /** An application that has fetched its backlog, and is idle without a fault, may write only full batches. */
  #mayAwaitBatch(backlog: readonly Item[], idleMs: number): boolean {
    return (
      idleMs > BATCH.idleMs &&
      backlog.length < BATCH.maxRecords &&
      !this.#options.history.faults.some(isActive) &&
      backlog.slice(0, -BATCH.unfetched).every((item) => this.progress.isFetched(item))
    )
  }

  #flowOf(source: Source): InputFlow {
    const { scenario, timeoutMs, traffic, history, log } = this.#options
    const { app, outputs, progress, rules } = this
    const parts = { ...this.#options, app, outputs, progress, rules, source }

    const watching = watchOptionsOf(parts)
    const catchUp = new CatchUp({
      ...parts,
      isFinite: rules.input === 'finite',
      // A client that is looking for brokers which have moved is silent too.
      get silenceMs() {
        const hasMoves = history.events.some(({ kind }) => kind === 'moved')
        return scenario.timeout === undefined && !hasMoves ? SILENCE_MS : timeoutMs
      },
      lastFetchMs: () => traffic.lastFetchMs,
      onWaiting: (text) => log(text, { kind: 'waiting' }),
    })

    return { ...watching, catchUp, completion: new Completion(watching) }
  }
}

/** Connects the input and the outputs of a run to the components that watch them. */
export function watchOptionsOf(parts: FlowParts): BaselineWatchOptions {
  const { scenario, environment, source, app } = parts
  const input = inputOf(scenario)
  const feed = source instanceof InputFeed ? source : null

  return {
    ...parts,
    feed,
    reader: new OutputReader({ ...parts, feed }),
    isList: input !== null && typeof input.records === 'object' && !isGenerated(input),
    patienceMs: patienceMsOf(parts),
    describeStall: async (silent) => [
      ...((await environment.describeRebalances?.()) ?? []),
      ...(source instanceof WorkloadFeed ? source.describeProblem() : []),
      ...app.describeOutput(silent ?? undefined),
    ],
  }
}

/** How long a committed record may be missing before the runner restarts the application. */
function patienceMsOf({ scenario, baseline, timeoutMs, rules }: FlowParts): number {
  // A record may be waiting in a topic that the runner does not know of.
  if (!rules.hasRequests) return timeoutMs

  const lacksCommits = scenario.input === undefined || rules.allowUntested.includes('commits')
  const learnedMs = baseline === 'learning' ? 0 : 2 * (baseline?.latencyMs ?? 0)
  return Math.min(
    timeoutMs,
    Math.max(learnedMs, lacksCommits ? UNCOMMITTED_PATIENCE_MS : PATIENCE_MS),
  )
}
