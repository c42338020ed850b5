import { startDistributed, type DistributedWorker, type Herder } from '../../../../connect/index.ts'
import { ConfigError, messageOf } from '../../../../src/base/errors.ts'
import { clientNamesOf } from '../../plan/client-names.ts'
import type { ConnectGroupPlan, WorkerRestart } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { connectGroupSettings } from './worker-settings.ts'
import { ConnectOperator, connectorNamesOf, reportOf, runningTasks } from './connect-operator.ts'
import { ConnectScript } from './connect-script.ts'
import { ConnectWire } from './connect-wire.ts'
import { groupConnectors } from './group-connectors.ts'
import { GroupLines } from '../group/group-lines.ts'
import {
  WorkloadActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

declare module '../../../../src/ports/events.ts' {
  interface SinkEvents {
    'workload.worker-left': Record<string, never>
    'workload.worker-refused': { reason: string; setting: string | null }
  }
}

const RETRY_MS = 300
const TICK_MS = 50

interface Group {
  readonly script: ConnectScript
  readonly lines: GroupLines
}

/**
 * Runs real distributed Connect workers, each on its own machine. On `stop`, the sources stop
 * emitting, the sink receives the lines in flight, and then the workers leave one by one.
 */
export function createConnectGroupActors(
  plan: ConnectGroupPlan,
  context: WorkloadContext,
): readonly Actor[] {
  const group: Group = { script: new ConnectScript(plan), lines: new GroupLines() }
  return clientNamesOf(plan).map(
    (name, index) =>
      new WorkloadActor(
        name,
        context,
        (incarnation) => new WorkerIncarnation(group, index + 1, incarnation),
      ),
  )
}

class WorkerIncarnation implements Incarnation {
  readonly #group: Group
  /** Starts at 1. */
  readonly #number: number
  readonly #context: IncarnationContext
  readonly #operator: ConnectOperator
  /** The start time of each task on this worker. */
  readonly #running = new Map<string, number>()
  #worker: DistributedWorker | null = null
  #isCalm = false
  #isStopped = false
  /** The wall-clock time of `stop`. */
  #stoppedMs = Infinity
  #isOver = false
  #isAbandoned = false
  /** The last known reason for waiting. */
  #problem: string | null = null

  constructor(group: Group, number: number, context: IncarnationContext) {
    this.#number = number
    this.#group = group
    this.#context = context
    const { ports, process, history } = context
    group.script.begin(ports.clock.wallMs())
    this.#operator = new ConnectOperator({
      script: group.script,
      process,
      history,
      clock: ports.clock,
      isAbandoned: () => this.#isAbandoned,
      hasCopied: () => group.lines.hasCopied,
    })
    void this.#run()
  }

  calm(): void {
    this.#isCalm = true
  }

  tasks(): readonly string[] {
    const worker = this.#worker
    return worker === null ? [] : runningTasks(worker.herder, new URL(worker.url).host)
  }

  stop(): void {
    this.#isStopped = true
    this.#stoppedMs = Math.min(this.#stoppedMs, this.#context.ports.clock.wallMs())
    this.#group.lines.isClosed = true
  }

  pending(): string | null {
    if (!this.#isStopped || this.#isOver) return null
    const why = this.#problem === null ? '' : `: ${this.#problem}`
    return `connect worker ${this.#context.process} is stopping${why}`
  }

  abandon(): void {
    this.#isAbandoned = true
    this.#isOver = true
    this.#group.lines.abandon(this.#context.process)
    this.#group.script.abandon(this.#context.process)
  }

  #lagBehind(): string | null {
    // A worker shuts down cleanly only after the sink has caught up.
    if (this.#isOver) return null
    const worker = this.#worker
    if (worker === null) {
      const why = this.#problem === null ? '' : `: ${this.#problem}`
      return `connect worker ${this.#context.process} is no member${why}`
    }
    const { script, lines } = this.#group
    return idlePartOf(worker.herder, script.plan) ?? lines.pending()
  }

  /** After a crash this incarnation's clock stops, so the loop never resumes. */
  async #run(): Promise<void> {
    let worker = await this.#startWorker()
    this.#worker = worker
    for (;;) {
      this.#problem = 'its herder does not respond'
      await this.#operator.care(worker.herder, this.#isCalm || this.#isStopped)
      this.#problem = this.#unsettledPart() ?? this.#lagBehind()
      if (this.#isStopped && this.#problem === null) break
      await this.#wait(TICK_MS)
      const restart = this.#dueRestart()
      if (restart !== null) worker = await this.#restart(worker, restart)
    }
    this.#noteStatuses(worker)
    this.#problem = 'its worker does not end'
    await worker.stop()
    this.#worker = null
    this.#isOver = true
  }

  #dueRestart(): WorkerRestart | null {
    if (this.#isCalm || this.#isStopped) return null
    return this.#group.script.takeRestart(this.#context.ports.clock.wallMs(), this.#number)
  }

  async #restart(worker: DistributedWorker, { downMs }: WorkerRestart): Promise<DistributedWorker> {
    this.#problem = 'its worker does not end for a restart'
    await worker.stop()
    this.#worker = null
    this.#problem = null
    this.#context.ports.events.emit('workload.worker-left', {})
    await this.#wait(downMs)
    this.#worker = await this.#startWorker()
    return this.#worker
  }

  #unsettledPart(): string | null {
    const { script } = this.#group
    if (script.hasSteps) return 'the plan has more steps'
    const wallMs = this.#context.ports.clock.wallMs()
    if (!script.isSettled(wallMs)) return 'settings have just changed'
    const connector = script.reconfiguring(wallMs, this.#stoppedMs)
    return connector === null ? null : `the tasks of ${connector} do not have its last config`
  }

  async #startWorker(): Promise<DistributedWorker> {
    const { ports, process, history, bootstrap } = this.#context
    const { script, lines } = this.#group
    for (;;) {
      const wire = new ConnectWire(ports)
      try {
        return await startDistributed({
          workerProperties: connectGroupSettings(script.plan, process, bootstrap),
          ports,
          rest: wire,
          client: wire,
          plugins: groupConnectors({
            process,
            history,
            lines,
            script,
            generation: () => this.#worker?.herder.groupGeneration ?? -1,
            isAbandoned: () => this.#isAbandoned,
            onRun: (task, isRunning) => {
              if (isRunning) this.#running.set(task, ports.clock.monoMs())
              else this.#running.delete(task)
            },
          }),
        })
      } catch (error) {
        this.#problem = messageOf(error)
        if (error instanceof ConfigError) {
          ports.events.emit('workload.worker-refused', {
            reason: error.message,
            setting: error.setting ?? null,
          })
        }
      }
      await this.#wait(RETRY_MS)
    }
  }

  #noteStatuses({ herder, url }: DistributedWorker): void {
    const { history, process, ports } = this.#context
    for (const connector of connectorNamesOf(this.#group.script.plan)) {
      for (const { task: number, state, workerId } of reportOf(herder, connector)?.tasks ?? []) {
        const task = `${connector}-${number}`
        const sinceMs = this.#running.get(task)
        if (sinceMs === undefined) continue
        const forMs = ports.clock.monoMs() - sinceMs
        const isHere = url.includes(workerId)
        history.note(process, { op: 'task-status', task, state, isHere, forMs })
      }
    }
  }

  #wait(delayMs: number): Promise<void> {
    const { clock } = this.#context.ports
    return new Promise((resolve) => {
      clock.after(delayMs, 'chaos.connect-group', resolve)
    })
  }
}

function idlePartOf(herder: Herder, plan: ConnectGroupPlan): string | null {
  for (const connector of connectorNamesOf(plan)) {
    const report = reportOf(herder, connector)
    if (report === null) return `connector ${connector} has no status`
    if (report.connector.state !== 'RUNNING') {
      return `connector ${connector} is ${report.connector.state}`
    }
    if (report.tasks.length !== plan.tasks) {
      return `connector ${connector} has ${report.tasks.length} of ${plan.tasks} tasks`
    }
    const idle = report.tasks.find(({ state }) => state !== 'RUNNING')
    if (idle !== undefined) {
      return `task ${connector}-${idle.task} is ${idle.state}: ${idle.trace ?? ''}`
    }
  }
  return null
}
