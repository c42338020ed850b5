import {
  ForwardError,
  type ConnectorReport,
  type Herder,
  type Properties,
} from '../../../../connect/index.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import type { Clock } from '../../../../src/ports/clock.ts'
import { attempt } from '../../../../src/base/attempt.ts'
import type { OperationHistory } from '../../history/history.ts'
import { DEAD_LETTERS } from '../../plan/poison.ts'
import type { ConnectGroupPlan, ConnectorStep } from '../../plan/workload-plan.ts'
import type { ConnectScript } from './connect-script.ts'
import { GROUP_SINK_CLASS, GROUP_SOURCE_CLASS } from './group-connectors.ts'

const CARE_MS = 500
const TARGETS = { pause: 'PAUSED', stop: 'STOPPED', resume: 'STARTED' } as const

export interface ConnectOperatorOptions {
  readonly script: ConnectScript
  readonly process: string
  readonly history: OperationHistory
  readonly clock: Clock
  readonly isAbandoned: () => boolean
  /** Steps wait until data is flowing, because the cluster may be slow to start. */
  readonly hasCopied: () => boolean
}

/**
 * Acts as the operator of a Connect cluster through one worker's herder. It creates and
 * reconfigures connectors, restarts failed ones and runs the plan's steps. Leader-only requests
 * have no effect on other workers.
 */
export class ConnectOperator {
  readonly #options: ConnectOperatorOptions
  #nextCareMs = 0
  #nextChangeMs: number

  constructor(options: ConnectOperatorOptions) {
    this.#options = options
    const { changeEveryMs = Infinity } = options.script.plan
    this.#nextChangeMs = options.clock.monoMs() + changeEveryMs
  }

  async care(herder: Herder, isQuiet: boolean): Promise<void> {
    const { clock, script } = this.#options
    const { plan } = script
    const nowMs = clock.monoMs()
    if (nowMs < this.#nextCareMs) return
    this.#nextCareMs = nowMs + CARE_MS
    const isChange = nowMs >= this.#nextChangeMs && !isQuiet
    if (isChange) this.#nextChangeMs = nowMs + (plan.changeEveryMs ?? Infinity)
    for (const name of connectorNamesOf(plan)) {
      if (!herder.connectors().includes(name) || isChange) await this.#configure(herder, name)
      else await this.#mend(herder, name)
    }
    if (!isQuiet && !this.#options.hasCopied()) return
    const step = script.takeStep(clock.wallMs(), this.#options.process)
    if (step !== null) await this.#follow(herder, step)
  }

  async #configure(herder: Herder, connector: string): Promise<void> {
    const { history, process, script, clock, isAbandoned } = this.#options
    const edition = script.nextEdition()
    const properties = { ...propertiesOf(script.plan, connector), edition: String(edition) }
    history.note(process, { op: 'settings-asked', connector, edition })
    try {
      await herder.put(connector, properties, { replaces: true, target: null })
    } catch (error) {
      if (isAbandoned()) return
      const change = { connector, edition }
      if (error instanceof ForwardError) {
        history.note(process, { op: 'settings-refused', ...change })
      } else {
        script.mayHaveChanged(connector)
        history.note(process, { op: 'connector-changed', ...change, isUnknown: true })
      }
      return
    }
    if (isAbandoned()) return
    script.changed(clock.wallMs(), connector, edition)
    history.note(process, { op: 'connector-changed', connector, edition })
    await this.#readBack(herder, connector)
  }

  async #readBack(herder: Herder, connector: string): Promise<void> {
    const { history, process, isAbandoned } = this.#options
    try {
      const { properties } = await herder.info(connector)
      if (isAbandoned()) return
      const edition = Number(properties['edition'])
      history.note(process, { op: 'settings-read', connector, edition })
    } catch {
      // A rebalance is in progress.
    }
  }

  async #mend(herder: Herder, connector: string): Promise<void> {
    const report = reportOf(herder, connector)
    const failed = report?.tasks.filter(({ state }) => state === 'FAILED') ?? []
    if (failed.length === 0 && report?.connector.state !== 'FAILED') return
    try {
      await herder.restart({ connector, onlyFailed: true, includeTasks: true })
    } catch {
      // Another worker is the leader, or a rebalance is in progress. The next check retries.
      return
    }
    const { history, process, isAbandoned } = this.#options
    if (isAbandoned()) return
    for (const { task, trace } of failed) {
      const operation = { task: `${connector}-${task}`, error: trace ?? '' }
      history.note(process, { op: 'task-failed', ...operation })
    }
  }

  async #follow(herder: Herder, step: ConnectorStep): Promise<void> {
    const { history, process, script, isAbandoned } = this.#options
    const [source, sink] = connectorNamesOf(script.plan)
    const { ask } = step
    const operation = {
      op: 'connector-asked',
      ask,
      connector: step.connector === 'source' ? source : sink,
    } as const
    try {
      if (ask === 'reset-offsets') await herder.alterOffsets(operation.connector, null)
      else await herder.setTarget(operation.connector, TARGETS[ask])
    } catch (error) {
      if (isAbandoned()) return
      const isElsewhere = error instanceof ForwardError
      if (!isElsewhere) history.note(process, { ...operation, error: messageOf(error) })
      return script.endStep(isElsewhere ? step : null)
    }
    if (isAbandoned()) return
    history.note(process, operation)
    script.endStep(null)
  }
}

export function connectorNamesOf({ name }: ConnectGroupPlan): readonly [string, string] {
  return [`${name}-source`, `${name}-sink`]
}

/** Returns null if the connector does not exist or has no status yet. */
export function reportOf(herder: Herder, connector: string): ConnectorReport | null {
  return attempt(() => herder.report(connector))
}

function propertiesOf(plan: ConnectGroupPlan, connector: string): Properties {
  const { topic, tasks, everyMs, poisonEvery } = plan
  const [source] = connectorNamesOf(plan)
  const common = { name: connector, 'tasks.max': String(tasks) }
  if (connector === source) {
    return { ...common, 'connector.class': GROUP_SOURCE_CLASS, topic, 'every.ms': String(everyMs) }
  }
  return {
    ...common,
    'connector.class': GROUP_SINK_CLASS,
    topics: topic,
    ...(poisonEvery !== undefined && {
      'poison.every': String(poisonEvery),
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': DEAD_LETTERS,
      'errors.deadletterqueue.context.headers.enable': 'true',
    }),
  }
}

/** The tasks that run on this worker according to its own status store, as `connector-number`. */
export function runningTasks(herder: Herder, address: string): readonly string[] {
  return herder
    .connectors()
    .flatMap((connector) =>
      (reportOf(herder, connector)?.tasks ?? [])
        .filter(({ state, workerId }) => state === 'RUNNING' && workerId === address)
        .map(({ task }) => `${connector}-${task}`),
    )
}
