import { addPrefix } from '../../../../src/base/with-prefix.ts'
import {
  startStandalone,
  type Properties,
  type StandaloneWorker,
} from '../../../../connect/index.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import type { LineOperation, TaskFailureOperation } from '../../history/operation.ts'
import type { ConnectPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import {
  COLLECTING_SINK_CLASS,
  collectingSinkPlugin,
  NUMBERED_SOURCE_CLASS,
  numberedSourcePlugin,
} from './connect-plugins.ts'
import { StoredOffsets } from './stored-offsets.ts'
import { topicEnds } from '../consumer/topic-ends.ts'
import { bootstrapServers } from '../client-link.ts'
import {
  WorkloadActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'
import {
  CLIENT_SETTINGS,
  CONSUMER_SETTINGS,
  PRODUCER_SETTINGS,
  STRING_CONVERTER,
} from './worker-settings.ts'

const RETRY_MS = 300
const RESTART_MS = 1000
const TICK_MS = 50
const FLUSH_MS = 500

/**
 * Runs a real standalone Connect worker with a numbered source and a collecting sink on one topic.
 * The worker uses promises, so a simulation must drive it with `runUntilAsync`.
 *
 * Source offsets live in the node's store. Sink output goes to the history, as if the sink were an
 * external system. On `stop`, the source ends and the sink drains the topic before the worker shuts
 * down. If a task fails, the worker is restarted, as an operator would do.
 */
export function createConnectActor(plan: ConnectPlan, context: WorkloadContext): Actor {
  const progress = new Map<number, number>()
  return new WorkloadActor(
    plan.name,
    context,
    (incarnation) => new ConnectIncarnation(plan, incarnation, progress),
  )
}

class ConnectIncarnation implements Incarnation {
  readonly #plan: ConnectPlan
  readonly #context: IncarnationContext
  /** The sink's highest position in each partition, in any incarnation. */
  readonly #progress: Map<number, number>
  #worker: StandaloneWorker | null = null
  #isStopped = false
  #isOver = false
  #isAbandoned = false
  /** Lines that the current worker has emitted but Kafka has not acknowledged. */
  #lines = { unacknowledged: 0 }
  /** The last known reason for waiting. */
  #problem: string | null = null

  constructor(plan: ConnectPlan, context: IncarnationContext, progress: Map<number, number>) {
    this.#plan = plan
    this.#context = context
    this.#progress = progress
    void this.#run()
  }

  tasks(): readonly string[] {
    return (this.#worker?.status() ?? []).flatMap(({ connector, tasks }) =>
      tasks.flatMap(({ task, state }) => (state === 'RUNNING' ? [`${connector}-${task}`] : [])),
    )
  }

  stop(): void {
    this.#isStopped = true
  }

  pending(): string | null {
    if (!this.#isStopped || this.#isOver) return null
    const why = this.#problem === null ? '' : `: ${this.#problem}`
    return `connect ${this.#context.process} is stopping${why}`
  }

  abandon(): void {
    this.#isAbandoned = true
    this.#isOver = true
  }

  #lagBehind(ends: ReadonlyMap<number, number>): string | null {
    if (this.#worker === null) {
      const why = this.#problem === null ? '' : `: ${this.#problem}`
      return `connect ${this.#context.process} has not started${why}`
    }
    const idle = partsOf(this.#worker).find(({ state }) => state !== 'RUNNING')
    if (idle !== undefined) return `${idle.name} is ${idle.state}: ${idle.reason}`

    const { name, topic } = this.#plan
    for (const [partition, end] of ends) {
      const position = this.#progress.get(partition) ?? 0
      if (position < end)
        return `group connect-${name}-sink is at ${position} of ${end} of ${topic}-${partition}`
    }
    return null
  }

  /** After a crash this incarnation's clock stops, so the loop never resumes. */
  async #run(): Promise<void> {
    for (;;) {
      const worker = await this.#untilDone(() => this.#startWorker())
      this.#worker = worker
      const isDone = await this.#work(worker)
      this.#problem = 'its worker does not end'
      await worker.stop()
      this.#worker = null
      if (isDone) break
      // Only a worker restart brings a failed task back.
      await this.#wait(RESTART_MS)
    }
    this.#isOver = true
  }

  /**
   * Runs until `stop`, then drains the source and sink. Returns false if a task or connector fails.
   */
  async #work(worker: StandaloneWorker): Promise<boolean> {
    if (!(await this.#holds(worker, () => this.#isStopped))) return false
    const areStored = await this.#holds(worker, () => {
      this.#problem = `${this.#lines.unacknowledged} lines are not acknowledged`
      return this.#lines.unacknowledged === 0
    })
    if (!areStored) return false
    const { topic } = this.#plan
    const properties = {
      'bootstrap.servers': bootstrapServers(this.#context.bootstrap),
      ...CLIENT_SETTINGS,
    }
    const ends = await this.#untilDone(() => topicEnds(topic, properties, this.#context.ports))
    return this.#holds(worker, () => {
      this.#problem = this.#lagBehind(ends)
      return this.#problem === null
    })
  }

  async #holds(worker: StandaloneWorker, condition: () => boolean): Promise<boolean> {
    for (;;) {
      const failed = partsOf(worker).filter(({ state }) => state === 'FAILED')
      for (const { name, reason } of failed) {
        this.#note({ op: 'task-failed', task: name, error: reason })
      }
      if (failed.length > 0) return false
      if (condition()) return true
      await this.#wait(TICK_MS)
    }
  }

  /** Retries, because the brokers may be unreachable or the topic may not exist yet. */
  async #untilDone<T>(attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt()
      } catch (error) {
        this.#problem = messageOf(error)
      }
      await this.#wait(RETRY_MS)
    }
  }

  #startWorker(): Promise<StandaloneWorker> {
    const lines = { isClosed: () => this.#isStopped, unacknowledged: 0 }
    this.#lines = lines
    return startStandalone({
      workerProperties: this.#workerProperties(),
      connectors: [this.#sourceProperties(), this.#sinkProperties()],
      ports: this.#context.ports,
      plugins: [
        numberedSourcePlugin(lines),
        collectingSinkPlugin(({ originalPartition, offset }, line) => {
          if (this.#isAbandoned) return
          if (line !== null) this.#note({ op: 'line-sunk', ...line })
          const before = this.#progress.get(originalPartition) ?? 0
          this.#progress.set(originalPartition, Math.max(before, offset + 1))
        }),
      ],
      offsets: new StoredOffsets(this.#context.ports.store, ({ partition, offset }) => {
        const sequence = offset?.sequence
        if (this.#isAbandoned || typeof sequence !== 'number') return
        this.#note({ op: 'line-committed', task: String(partition.task), sequence })
      }),
    })
  }

  #wait(delayMs: number): Promise<void> {
    const { clock } = this.#context.ports
    return new Promise((resolve) => {
      clock.after(delayMs, 'chaos.connect', resolve)
    })
  }

  #note(operation: LineOperation | TaskFailureOperation): void {
    this.#context.history.note(this.#context.process, operation)
  }

  #workerProperties(): Properties {
    return {
      'bootstrap.servers': bootstrapServers(this.#context.bootstrap),
      'client.id': this.#context.process,
      'key.converter': STRING_CONVERTER,
      'value.converter': STRING_CONVERTER,
      'offset.flush.interval.ms': String(FLUSH_MS),
      'offset.flush.timeout.ms': '2000',
      'offset.storage.file.filename': 'not used',
      ...CLIENT_SETTINGS,
      ...addPrefix('producer.', PRODUCER_SETTINGS),
      ...addPrefix('consumer.', CONSUMER_SETTINGS),
    }
  }

  #sourceProperties(): Properties {
    const { name, topic, tasks, everyMs } = this.#plan
    return {
      name: `${name}-source`,
      'connector.class': NUMBERED_SOURCE_CLASS,
      'tasks.max': String(tasks),
      topic,
      'every.ms': String(everyMs),
    }
  }

  #sinkProperties(): Properties {
    const { name, topic, tasks } = this.#plan
    return {
      name: `${name}-sink`,
      'connector.class': COLLECTING_SINK_CLASS,
      'tasks.max': String(tasks),
      topics: topic,
    }
  }
}

interface Part {
  readonly name: string
  readonly state: string
  readonly reason: string
}

function partsOf(worker: StandaloneWorker): readonly Part[] {
  return worker.status().flatMap(({ connector, state, reason, tasks }) => [
    { name: connector, state, reason: reason ?? '' },
    ...tasks.map((each) => ({
      name: `${connector}-${each.task}`,
      state: each.state,
      reason: each.reason ?? '',
    })),
  ])
}
