import { ConfigDef, type Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type {
  Properties,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../api/plugin-types.ts'
import { CONNECT_VERSION, setting } from '../api/plugin-facts.ts'
import { sourceRecord } from '../api/source-record.ts'
import { QUICKSTARTS, type Draw, type Quickstart } from './datagen-records.ts'
import { NumberedTasks } from './numbered-tasks.ts'

const PACKAGE = 'io.confluent.kafka.connect.datagen'
const IDLE_MS = 1000
const UNSUPPORTED = ['schema.string', 'schema.filename'] as const
const CONFIG = new ConfigDef([
  setting('kafka.topic', 'string', undefined, 'high', 'non-empty string', {
    documentation: 'Where the records go.',
  }),
  setting('quickstart', 'string', undefined, 'high', `[${Object.keys(QUICKSTARTS).join(', ')}]`, {
    documentation: `Which records are made up: ${Object.keys(QUICKSTARTS).join(', ')}.`,
  }),
  setting('max.interval', 'long', 500, 'high', '[0,...]', {
    documentation: 'The longest time between two records of a task, in milliseconds.',
  }),
  setting('iterations', 'long', -1, 'high', null, {
    documentation: 'How many records each task makes; less than 1: it never ends.',
  }),
  setting('random.seed', 'long', 0, 'low', '[0,...]', {
    documentation: 'Another seed gives other records, the same seed the same ones.',
  }),
  setting('schema.keyfield', 'string', null, 'low', null, {
    documentation: 'The field of the value that is the key too.',
  }),
  setting('id', 'int', 0, 'low', '[0,...]', {
    documentation: 'The number of the task; the connector sets it.',
  }),
])

/**
 * Generates sample records, using the class name and settings of Confluent's DatagenConnector.
 * Custom schemas (`schema.string`, `schema.filename`) are not supported.
 */
export const datagenSourcePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: `${PACKAGE}.DatagenConnector`,
  taskClassName: `${PACKAGE}.DatagenTask`,
  version: CONNECT_VERSION,
  config: CONFIG,
  create: () => new DatagenConnector(),
  createTask: () => new DatagenTask(),
}

class DatagenConnector extends NumberedTasks {
  override start(properties: Properties): void {
    const given = UNSUPPORTED.find((name) => (properties[name] ?? '') !== '')
    if (given !== undefined) {
      throw new ConfigError(`${given} is not supported; use quickstart`)
    }
    super.start(properties)
  }
}

class DatagenTask implements SourceTask {
  #context: SourceTaskContext | null = null
  #config: Config | null = null
  #quickstart: Quickstart = QUICKSTARTS.users
  #keyField = ''
  #iteration = 0

  start(properties: Properties, context: SourceTaskContext): void {
    const config = CONFIG.parse(properties)
    this.#quickstart = QUICKSTARTS[config.string('quickstart') as keyof typeof QUICKSTARTS]
    this.#keyField = config.nullableString('schema.keyfield') ?? this.#quickstart.key
    if (this.#quickstart.schema.field(this.#keyField) === null) {
      throw new ConfigError(
        `schema.keyfield is "${this.#keyField}", which ${config.string('quickstart')} does not have`,
      )
    }
    this.#config = config
    this.#context = context
    const stored = context.offset({ 'task.id': config.int('id') })
    this.#iteration = Number(stored?.['current.iteration'] ?? 0)
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const [context, config] = [this.#context, this.#config]
    if (context === null || config === null) return null
    const iterations = config.long('iterations')
    if (iterations > 0 && this.#iteration >= iterations) {
      await context.sleep(IDLE_MS)
      return null
    }
    const seed = config.long('random.seed') * 1000 + config.int('id')
    const below = randomOf(seed, this.#iteration)
    await context.sleep(below(config.long('max.interval') + 1))
    if (context.signal.aborted) return null
    const draw: Draw = {
      iteration: this.#iteration,
      nowMs: context.nowMs(),
      below,
      pick: (...choices) => choices[below(choices.length)] ?? choices[0],
    }
    return [this.#record(config, draw)]
  }

  stop(): void {
    this.#context = null
  }

  #record(config: Config, draw: Draw): SourceRecord {
    const { schema, make } = this.#quickstart
    const value = make(draw)
    this.#iteration += 1
    return sourceRecord({
      sourcePartition: { 'task.id': config.int('id') },
      sourceOffset: { 'current.iteration': this.#iteration },
      topic: config.string('kafka.topic'),
      keySchema: schema.field(this.#keyField)?.schema ?? null,
      key: value.get(this.#keyField),
      value,
    })
  }
}

/** A mulberry32 generator seeded per record, so that a restart needs only the iteration. */
function randomOf(seed: number, iteration: number): (limit: number) => number {
  let state = (Math.imul(seed + 1, 0x9e3779b1) ^ Math.imul(iteration + 1, 0x85ebca6b)) >>> 0
  return (limit) => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * limit)
  }
}
