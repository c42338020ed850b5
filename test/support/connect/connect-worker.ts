import type { AnyPlugin, Properties } from '../../../connect/api/plugin-types.ts'
import { parseStandaloneConfig } from '../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../connect/plugins/plugins.ts'
import type { RunState, TargetState } from '../../../connect/common/run-state.ts'
import { causesOf } from '../../../connect/runtime/errors/failure-trace.ts'
import { Worker, type TaskStart, type WorkerOptions } from '../../../connect/runtime/worker.ts'
import { taskName } from '../../../connect/common/task-id.ts'
import { createWorkerLogger, type WorkerEvent } from '../../../connect/common/worker-event.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'
import { MemoryKafka } from '../../../connect/testing/memory-kafka.ts'
import { MemoryOffsets } from '../../../connect/testing/memory-offsets.ts'
import { settle, settleFor } from '../sim/sim-promise.ts'
import { Redactor } from '../../../src/base/redaction.ts'

const STRING = 'org.apache.kafka.connect.storage.StringConverter'

/** A worker with virtual time and an in-memory Kafka. It records the calls to its herder. */
export class WorkerFixture {
  readonly world = new SimWorld({ seed: 1 })
  readonly ports = this.world.node('worker').ports
  readonly kafka = new MemoryKafka(this.ports.clock)
  readonly offsets = new MemoryOffsets()
  readonly events: WorkerEvent[] = []
  /** State changes in order, such as `c RUNNING` and `c-0 FAILED`. */
  readonly states: string[] = []
  readonly traces: string[] = []
  readonly topics = new Set<string>()
  readonly reconfigured: string[] = []
  readonly worker: Worker

  constructor(
    plugins: readonly AnyPlugin[],
    more: { readonly properties?: Properties; readonly group?: WorkerOptions['group'] } = {},
  ) {
    const { clock, random } = this.ports
    const properties = {
      'bootstrap.servers': 'localhost:9092',
      'key.converter': STRING,
      'value.converter': STRING,
      'offset.storage.file.filename': 'none',
      ...more.properties,
    }
    const note = (who: string, state: RunState, trace: string | null): void => {
      this.states.push(`${who} ${state}`)
      if (trace !== null) this.traces.push(trace)
    }
    this.worker = new Worker(
      {
        worker: parseStandaloneConfig(
          properties,
          createWorkerLogger(() => undefined, null),
        ),
        plugins: new Plugins([...builtinPlugins, ...plugins]),
        clients: this.kafka,
        offsets: this.offsets,
        clock,
        random,
        emit: (event) => this.events.push(event),
        traceOf: causesOf,
        redactor: new Redactor(),
        ...(more.group && { group: more.group }),
      },
      {
        onConnector: note,
        onTask: (id, state, trace) => note(taskName(id), state, trace),
        onTopicUsed: (topic) => this.topics.add(topic),
        onReconfiguration: (name) => this.reconfigured.push(name),
      },
    )
  }

  /** Starts the first task of the connector `c`. */
  startTask(
    connectorProperties: Properties,
    more: Partial<TaskStart> & { readonly target?: TargetState } = {},
  ): void {
    this.worker.startTask({
      id: { connector: 'c', task: 0 },
      connectorProperties: { name: 'c', ...connectorProperties },
      taskProperties: {},
      target: 'STARTED',
      taskCount: 1,
      ...more,
    })
  }

  async run(ms: number): Promise<void> {
    await settleFor(this.world, ms)
  }

  async wait<T>(promise: Promise<T>): Promise<T> {
    return await settle(this.world, promise)
  }

  /** Returns the error of a promise that is expected to reject. */
  async failure(promise: Promise<unknown>): Promise<Error> {
    return await this.wait(
      promise.then(
        () => new Error('it went well'),
        (error: unknown) => error as Error,
      ),
    )
  }

  get messages(): readonly string[] {
    return this.events.map(({ message }) => message)
  }
}
