import { ConfigDef } from '../../../../src/base/config-def.ts'
import {
  RetriableConnectError,
  type ConnectorPlugin,
  type Properties,
  type SinkConnectorPlugin,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type SourceConnectorPlugin,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  type StoredAt,
} from '../../../../connect/index.ts'
import type { OperationHistory } from '../../history/history.ts'
import type { TaskRunOperation } from '../../history/operation.ts'
import { PLANNED_FAILURE } from '../../plan/planned-failure.ts'
import type { ConnectScript } from './connect-script.ts'
import type { GroupLines, LineSource } from '../group/group-lines.ts'
import { decodeLine } from '../line.ts'
import { createConnector, NumberedLines } from './connect-plugins.ts'

export const GROUP_SOURCE_CLASS = 'chaos.GroupSourceConnector'
export const GROUP_SINK_CLASS = 'chaos.GroupSinkConnector'
const OUTAGE_RETRY_MS = 500

export interface GroupConnectorsOptions {
  readonly process: string
  readonly history: OperationHistory
  readonly lines: GroupLines
  readonly script: ConnectScript
  /** The Connect group's generation, as this worker knows it. */
  readonly generation: () => number
  readonly onRun: (task: string, isRunning: boolean) => void
  /** True once the worker has crashed. Nothing that it does after that is recorded. */
  readonly isAbandoned: () => boolean
}

/**
 * A numbered source and a collecting sink for distributed workers. Their tasks record each start
 * and stop in the history, with the version of their config.
 */
export function groupConnectors(options: GroupConnectorsOptions): readonly ConnectorPlugin[] {
  const source: SourceConnectorPlugin = {
    kind: 'source',
    className: GROUP_SOURCE_CLASS,
    version: '1',
    config: new ConfigDef([]),
    create: () => ({ ...createConnector(), exactlyOnceSupport: () => 'supported' as const }),
    createTask: () => new GroupSourceTask(options),
  }
  const sink: SinkConnectorPlugin = {
    kind: 'sink',
    className: GROUP_SINK_CLASS,
    version: '1',
    config: new ConfigDef([]),
    create: createConnector,
    createTask: () => new GroupSinkTask(options),
  }
  return [source, sink]
}

class TaskRun {
  readonly #options: GroupConnectorsOptions
  #run: Omit<TaskRunOperation, 'op'> | null = null

  constructor(options: GroupConnectorsOptions) {
    this.#options = options
  }

  begin({ name = '', task = '', edition = '0' }: Properties): void {
    const { script, generation, isAbandoned } = this.#options
    this.#run = { task, edition: Number(edition), generation: generation() }
    if (!isAbandoned()) script.taskStarted(name, task, Number(edition))
    this.#note('task-started')
  }

  end(): void {
    this.#note('task-stopped')
    this.#run = null
  }

  #note(op: TaskRunOperation['op']): void {
    const { history, process, isAbandoned, onRun } = this.#options
    if (this.#run === null || isAbandoned()) return
    history.note(process, { op, ...this.#run })
    onRun(this.#run.task, op === 'task-started')
  }
}

class GroupSourceTask implements SourceTask {
  readonly #options: GroupConnectorsOptions
  readonly #run: TaskRun
  #source: LineSource | null = null
  #context: SourceTaskContext | null = null
  #lines = new NumberedLines({})

  constructor(options: GroupConnectorsOptions) {
    this.#options = options
    this.#run = new TaskRun(options)
  }

  start(properties: Properties, context: SourceTaskContext): void {
    const { lines, history, process, isAbandoned } = this.#options
    this.#run.begin(properties)
    this.#source = lines.begin(process)
    this.#context = context
    this.#lines = new NumberedLines(properties)
    const sequence = isAbandoned() ? null : this.#lines.resume(context)
    if (sequence === null) return
    history.note(process, { op: 'line-committed', task: this.#lines.task, sequence })
  }

  async poll(): Promise<readonly SourceRecord[]> {
    await this.#context?.sleep(this.#lines.everyMs)
    if (this.#options.lines.isClosed || this.#context?.signal.aborted === true) return []
    const { task, next: sequence } = this.#lines
    const { script, history, process } = this.#options
    const failure = script.takePlannedFailure({ task, sequence })
    if (failure !== null) history.note(process, { op: 'task-misfortune', task, how: failure })
    if (failure === 'throw') throw new Error(PLANNED_FAILURE)
    if (failure === 'hang') await new Promise<never>(() => undefined)
    const records = this.#lines.take()
    if (this.#source !== null) this.#source.unacknowledged += records.length
    return records
  }

  commitRecord(record: SourceRecord, stored: StoredAt | null): void {
    if (this.#source !== null) this.#source.unacknowledged -= 1
    const line = typeof record.value === 'string' ? decodeLine(record.value) : null
    if (stored !== null && line !== null) this.#options.lines.stored(line)
  }

  stop(): void {
    if (this.#source !== null) this.#options.lines.end(this.#source)
    this.#source = null
    this.#run.end()
  }
}

/** Records are durable once `put` returns, except that every `poison.every`th line is rejected. */
class GroupSinkTask implements SinkTask {
  readonly #options: GroupConnectorsOptions
  readonly #run: TaskRun
  #context: SinkTaskContext | null = null
  #poisonEvery = 0

  constructor(options: GroupConnectorsOptions) {
    this.#options = options
    this.#run = new TaskRun(options)
  }

  start(properties: Properties, context: SinkTaskContext): void {
    this.#run.begin(properties)
    this.#context = context
    this.#poisonEvery = Number(properties['poison.every'] ?? '0')
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { lines, history, process, isAbandoned, script } = this.#options
    if (script.isSinkDown(this.#context?.nowMs() ?? 0)) {
      this.#context?.timeout(OUTAGE_RETRY_MS)
      throw new RetriableConnectError('the system behind the sink is down')
    }
    for (const record of records) {
      const line = decodeLine(typeof record.value === 'string' ? record.value : '')
      if (line === null || isAbandoned()) continue
      const isPoison =
        this.#poisonEvery > 0 && line.sequence % this.#poisonEvery === this.#poisonEvery - 1
      if (isPoison) await this.#reportErrant(record)
      history.note(process, { op: isPoison ? 'line-refused' : 'line-sunk', ...line })
      lines.arrived(line)
    }
  }

  stop(): void {
    this.#run.end()
  }

  /** Resolves once the record is in the dead letter queue. */
  async #reportErrant(record: SinkRecord): Promise<void> {
    const error = new Error('a line that the sink cannot use')
    await this.#context?.errantRecords?.report(record, error)
  }
}
