import type { AnyPlugin, SinkTask, SourceTask, SourceTaskContext } from '../../../connect/index.ts'
import { DenseNumbers } from '../../ledger/dense-numbers.ts'
import { SANDBOX_LIMITS, type SandboxConnector } from '../../model/sandbox.ts'
import { createConnector } from '../../../scenarios/simulator/index.ts'
import { ConfigDef } from '../../../src/base/config-def.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { ActivityStage } from '../activity.ts'
import { ConnectWorkers } from '../connect-workers.ts'
import { ID_HEADER, recordName } from './record-id.ts'
import type { SandboxCounter } from './sandbox-counter.ts'

const SOURCE_EVERY_MS = 500
const CLASSES = { source: 'sandbox.CounterSourceConnector', sink: 'sandbox.CounterSinkConnector' }

export function isConnectTopic(name: string): boolean {
  return /^connect-(configs|offsets|status)$/.test(name)
}

/** The sandbox's Connect cluster, whose connectors report to the record counter. */
export class SandboxConnectors {
  readonly #stage: ActivityStage
  readonly #counter: SandboxCounter
  readonly #connectors = new Map<string, SandboxConnector>()
  /** For each source, the ID of the record at each source offset. */
  readonly #ids = new Map<string, DenseNumbers>()
  #workers: ConnectWorkers | null = null
  #workerCount = 0
  #added = 0

  constructor(stage: ActivityStage, counter: SandboxCounter) {
    this.#stage = stage
    this.#counter = counter
  }

  list(): readonly SandboxConnector[] {
    return [...this.#connectors.values()].map((connector) => ({
      ...connector,
      error: this.#workers?.errors.get(connector.name) ?? null,
    }))
  }

  isWorker(name: string): boolean {
    return Number(/^worker-(\d)$/.exec(name)?.[1]) <= this.#workerCount
  }

  addWorker(): void {
    if (this.#workerCount >= SANDBOX_LIMITS.workers) {
      throw new ConfigError(`The sandbox can have at most ${SANDBOX_LIMITS.workers} workers`)
    }
    // A scenario may have a Connect group of its own.
    const properties = { 'group.id': 'sandbox-connect' }
    this.#workers ??= new ConnectWorkers(this.#stage, { plugins: this.#plugins(), properties })
    this.#workers.start(++this.#workerCount)
  }

  /** The first connector also starts a worker. */
  add(type: SandboxConnector['type'], topic: string): void {
    if (this.#connectors.size >= SANDBOX_LIMITS.connectors) {
      throw new ConfigError(`The sandbox can have at most ${SANDBOX_LIMITS.connectors} connectors`)
    }
    const name = `${type}-${this.#added + 1}`
    if (type === 'sink') this.#counter.addGroup(groupOf(name))
    else this.#counter.logs.follow(topic)
    if (this.#workerCount === 0) this.addWorker()
    this.#added += 1
    this.#connectors.set(name, { name, type, topic, error: null })
    const topicSetting = type === 'source' ? 'topic' : 'topics'
    this.#workers?.put(name, { 'connector.class': CLASSES[type], [topicSetting]: topic })
  }

  /** Returns false if there is no such connector. */
  remove(name: string): boolean {
    if (!this.#connectors.delete(name)) return false
    this.#workers?.remove(name)
    return true
  }

  #plugins(): readonly AnyPlugin[] {
    const common = { version: '1', config: new ConfigDef([]), create: createConnector }
    return [
      { ...common, kind: 'source', className: CLASSES.source, createTask: () => this.#source() },
      { ...common, kind: 'sink', className: CLASSES.sink, createTask: () => this.#sink() },
    ]
  }

  /** A restarted task continues after its stored offset, so it may send the same records again. */
  #source(): SourceTask {
    const counter = this.#counter
    let task: { name: string; topic: string; context: SourceTaskContext } | null = null
    let next = 0
    return {
      start: ({ name = '', topic = '' }, context) => {
        task = { name, topic, context }
        next = Number(context.offset({ name })?.['position'] ?? -1) + 1
      },
      poll: async () => {
        await task?.context.sleep(SOURCE_EVERY_MS)
        if (task === null || counter.ledger.isFull) return []
        const { name, topic } = task
        const ids = getOrInsert(this.#ids, name, () => new DenseNumbers(Uint32Array))
        const position = next++
        if (ids.get(position) === 0) ids.set(position, counter.ledger.nextId(name))
        const id = ids.get(position)
        const record = { topic, kafkaPartition: null, key: name, value: recordName(id) }
        const headers = [{ key: ID_HEADER, schema: null, value: String(id) }]
        const source = { sourcePartition: { name }, sourceOffset: { position } }
        return [
          { ...record, keySchema: null, valueSchema: null, timestampMs: null, headers, ...source },
        ]
      },
      commitRecord: ({ headers, key }, stored) => {
        const id = Number(headers[0]?.value)
        const text = { key: typeof key === 'string' ? key : null, value: recordName(id) }
        if (stored !== null) counter.acknowledge({ ...stored, id, ...text }, -1)
      },
      stop: () => {
        task = null
      },
    }
  }

  #sink(): SinkTask {
    let group = ''
    return {
      start: ({ name = '' }) => {
        group = groupOf(name)
      },
      put: (records) => {
        for (const record of records) {
          const { originalTopic: topic, originalPartition: partition, offset } = record
          const headers = record.headers.map(({ key, value }) => ({ key, value: bytesOf(value) }))
          const content = { headers, key: bytesOf(record.key), value: bytesOf(record.value) }
          const counted = this.#counter.identify({ topic, partition, offset, ...content })
          if (counted !== null) this.#counter.process({ group }, counted)
        }
      },
      stop: () => undefined,
    }
  }
}

function groupOf(sink: string): string {
  return `connect-${sink}`
}

/** Reverses the workers' converters, which turn a header such as "42" into a number. */
function bytesOf(value: unknown): Buffer | null {
  return typeof value === 'string' || typeof value === 'number' ? Buffer.from(String(value)) : null
}
