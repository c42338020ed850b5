import { ConfigDef, type Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type {
  Properties,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../../connect/api/plugin-types.ts'
import { CONNECT_VERSION, setting } from '../../connect/api/plugin-definition.ts'
import { sourceRecord } from '../../connect/api/source-record.ts'
import { QUICKSTARTS, type GeneratorInput, type Quickstart } from './datagen-records.ts'
import { NumberedTasksConnector } from '../../connect/connectors/numbered-tasks.ts'

const PACKAGE = 'io.confluent.kafka.connect.datagen'
const IDLE_MS = 1000
const UNSUPPORTED = ['schema.string', 'schema.filename'] as const
const CONFIG = new ConfigDef([
  setting('kafka.topic', 'string', undefined, 'high', 'non-empty string', {
    documentation: 'The topic to write to.',
  }),
  setting('quickstart', 'string', undefined, 'high', `[${Object.keys(QUICKSTARTS).join(', ')}]`, {
    documentation: `The kind of records to generate: ${Object.keys(QUICKSTARTS).join(', ')}.`,
  }),
  setting('max.interval', 'long', 500, 'high', '[0,...]', {
    documentation: 'The maximum delay between records from one task, in milliseconds.',
  }),
  setting('iterations', 'long', -1, 'high', null, {
    documentation: 'The number of records per task. A value below 1 means no limit.',
  }),
  setting('random.seed', 'long', 0, 'low', '[0,...]', {
    documentation: 'The random seed. The same seed produces the same records.',
  }),
  setting('schema.keyfield', 'string', null, 'low', null, {
    documentation: 'The value field to use as the record key.',
  }),
  setting('id', 'int', 0, 'low', '[0,...]', {
    documentation: 'The task number, which is set by the connector.',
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

class DatagenConnector extends NumberedTasksConnector {
  override start(properties: Properties): void {
    const unsupported = UNSUPPORTED.find((name) => (properties[name] ?? '') !== '')
    if (unsupported !== undefined) {
      throw new ConfigError(`${unsupported} is not supported; use quickstart`)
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
        `schema.keyfield is "${this.#keyField}", but the quickstart ${config.string('quickstart')} has no such field`,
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
    const randomInt = createRandom(seed, this.#iteration)
    await context.sleep(randomInt(config.long('max.interval') + 1))
    if (context.signal.aborted) return null
    const input: GeneratorInput = {
      iteration: this.#iteration,
      nowMs: context.nowMs(),
      randomInt,
      pick: (...choices) => choices[randomInt(choices.length)] ?? choices[0],
    }
    return [this.#record(config, input)]
  }

  stop(): void {
    this.#context = null
  }

  #record(config: Config, input: GeneratorInput): SourceRecord {
    const { schema, generate } = this.#quickstart
    const value = generate(input)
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
function createRandom(seed: number, iteration: number): (limit: number) => number {
  let state = (Math.imul(seed + 1, 0x9e3779b1) ^ Math.imul(iteration + 1, 0x85ebca6b)) >>> 0
  return (limit) => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * limit)
  }
}
