import {
  CONNECT_VERSION,
  optionalSchema,
  problemKindOf,
  sourceRecord,
  warnOnce,
  type Properties,
  type SettingReport,
  type SourceConnectorPlugin,
  type SourcePreview,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  type Struct,
} from '../../connect/api/index.ts'
import { ConfigDef, setting, type Config, type CheckResult } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import {
  QUICKSTARTS,
  type GeneratorInput,
  type RandomInt,
  type RecordGenerator,
} from './datagen-records.ts'
import { NumberedTasksConnector } from '../../connect/built-in/numbered-tasks.ts'

const PACKAGE = 'io.confluent.kafka.connect.datagen'
const IDLE_MS = 1000
const SOURCES = ['quickstart', 'schema.string', 'schema.filename'] as const
const ONE_SOURCE = `Set exactly one of ${SOURCES.join(', ')}`
const QUICKSTART_NAMES = Object.keys(QUICKSTARTS).join(', ')
const CONFIG = new ConfigDef([
  setting('kafka.topic', 'string', undefined, {
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The topic to write to.',
  }),
  setting('quickstart', 'string', '', {
    importance: 'high',
    documentation: `The kind of records to generate, in any letter case: ${QUICKSTART_NAMES}.`,
    check: checkQuickstart,
  }),
  setting('schema.string', 'string', '', {
    importance: 'high',
    documentation: 'An Avro schema for the records, with optional arg.properties.',
  }),
  setting('schema.filename', 'string', '', {
    importance: 'high',
    documentation: 'The path of a file on the worker that contains such a schema.',
  }),
  setting('max.interval', 'long', 500, {
    importance: 'high',
    valid: '[0,...]',
    documentation: 'The maximum delay between records from one task, in milliseconds.',
  }),
  setting('iterations', 'long', -1, {
    importance: 'high',
    documentation: 'The number of records per task. A value below 1 means no limit.',
  }),
  setting('random.seed', 'long', 0, {
    importance: 'low',
    valid: '[0,...]',
    documentation: 'The random seed. The same seed produces the same records.',
  }),
  setting('schema.keyfield', 'string', null, {
    importance: 'low',
    documentation: 'The value field to use as the record key.',
  }),
  setting('id', 'int', 0, {
    importance: 'low',
    valid: '[0,...]',
    documentation: 'The task number, which is set by the connector.',
  }),
])

interface RunningTask {
  readonly context: SourceTaskContext
  readonly config: Config
  readonly generator: RecordGenerator
  readonly keyField: string | null
}

/** Generates sample records, using the class name and settings of Confluent's DatagenConnector. */
export const datagenSourcePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: `${PACKAGE}.DatagenConnector`,
  taskClassName: `${PACKAGE}.DatagenTask`,
  version: CONNECT_VERSION,
  config: CONFIG,
  create: () => new DatagenConnector(),
  createTask: () => new DatagenTask(),
  preview: createPreview,
}

class DatagenConnector extends NumberedTasksConnector {
  async validate(properties: Properties): Promise<readonly SettingReport[]> {
    const sources = sourcesOf(properties)
    const [source] = sources
    if (source === undefined || sources.length > 1) {
      return (source === undefined ? SOURCES : sources).map((name) => ({
        name,
        errors: [ONE_SOURCE],
      }))
    }
    // The worker reports an unknown quickstart.
    if (CONFIG.problemWith(source, properties[source] ?? '') !== null) return []
    let name: string = source
    try {
      const generator = await loadGenerator(properties)
      // A sample finds what only a value can show, such as a length that a regex cannot have.
      generator.generate(inputFor(createRandom(0, 0), { iteration: 0, nowMs: 0, counters: [] }))
      name = 'schema.keyfield'
      keyFieldOf(properties, generator)
      return []
    } catch (error) {
      if (!(error instanceof KafketteError)) throw error
      return [{ name, kind: problemKindOf(error), errors: [error.message] }]
    }
  }
}

class DatagenTask implements SourceTask {
  #running: RunningTask | null = null
  #iteration = 0
  #counters: number[] = []

  async start(properties: Properties, context: SourceTaskContext): Promise<void> {
    const config = CONFIG.parse(properties)
    const generator = await loadGenerator(properties)
    const keyField = keyFieldOf(properties, generator)
    if (config.int('id') === 0) for (const warning of generator.warnings) warnOnce(context, warning)
    const stored = context.offset({ 'task.id': config.int('id') })
    this.#iteration = Number(stored?.['current.iteration'] ?? 0)
    this.#counters = Array.from({ length: generator.counterCount }, (_, index) =>
      Number(stored?.[`counter.${index}`] ?? this.#iteration),
    )
    this.#running = { context, config, generator, keyField }
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const running = this.#running
    if (running === null) return null
    const { context, config, generator } = running
    const iterations = config.long('iterations')
    if (iterations > 0 && this.#iteration >= iterations) {
      await context.sleep(IDLE_MS)
      return null
    }
    const seed = config.long('random.seed') * 1000 + config.int('id')
    const randomInt = createRandom(seed, this.#iteration)
    await context.sleep(randomInt(config.long('max.interval') + 1))
    if (context.signal.aborted) return null
    const state = { iteration: this.#iteration, nowMs: context.nowMs(), counters: this.#counters }
    const value = generator.generate(inputFor(randomInt, state))
    this.#iteration += 1
    return [toRecord(running, value, this.#offset())]
  }

  stop(): void {
    this.#running = null
  }

  #offset(): SourceRecord['sourceOffset'] {
    const sourceOffset: Record<string, number> = { 'current.iteration': this.#iteration }
    // An `iteration` in an array, map or union does not advance once per record.
    for (const [index, count] of this.#counters.entries()) {
      if (count !== this.#iteration) sourceOffset[`counter.${index}`] = count
    }
    return sourceOffset
  }
}

function toRecord(
  { config, keyField }: Pick<RunningTask, 'config' | 'keyField'>,
  value: Struct,
  sourceOffset: SourceRecord['sourceOffset'],
): SourceRecord {
  return sourceRecord({
    sourcePartition: { 'task.id': config.int('id') },
    sourceOffset,
    topic: config.string('kafka.topic'),
    keySchema: keyField === null ? optionalSchema('STRING') : value.schema.field(keyField)?.schema,
    key: keyField === null ? null : value.getWithoutDefault(keyField),
    value,
  })
}

/** The connector has no input, so the preview generates a record instead of using a sample. */
async function createPreview(properties: Properties): Promise<SourcePreview> {
  const config = CONFIG.parse(properties)
  const generator = await loadGenerator(properties)
  const keyField = keyFieldOf(properties, generator)
  const topic = config.string('kafka.topic')

  return {
    needsServer: [],
    inputs: () => [{ topic, isAssumed: false }],
    emit: (sample) => {
      if (sample.topic !== topic) return []

      sample.assume?.('a record that Datagen generates replaces the sample')
      const state = { iteration: 0, nowMs: sample.timestampMs, counters: [] }
      const value = generator.generate(inputFor(createRandom(0, 0), state))
      return [{ kind: 'generated data', record: toRecord({ config, keyField }, value, {}) }]
    },
  }
}

function textOf(properties: Properties, name: string): string {
  return properties[name]?.trim() ?? ''
}

function sourcesOf(properties: Properties): readonly (typeof SOURCES)[number][] {
  return SOURCES.filter((name) => textOf(properties, name) !== '')
}

function isQuickstart(name: string): name is keyof typeof QUICKSTARTS {
  return Object.hasOwn(QUICKSTARTS, name)
}

function checkQuickstart(value: ConfigValue): CheckResult {
  if (typeof value !== 'string' || value === '' || isQuickstart(value.toLowerCase())) return null
  return {
    kind: 'unknown-choice',
    message: invalidValue('quickstart', value, `String must be one of: ${QUICKSTART_NAMES}`),
  }
}

async function loadGenerator(properties: Properties): Promise<RecordGenerator> {
  const [source, other] = sourcesOf(properties)
  if (source === undefined || other !== undefined) throw new ConfigError(ONE_SOURCE)
  const text = textOf(properties, source)
  if (source === 'quickstart') {
    const { schema, key, generate } = QUICKSTARTS[text.toLowerCase() as keyof typeof QUICKSTARTS]
    const fieldNames = schema.fields.map(({ name }) => name)
    return { key, fieldNames, warnings: [], counterCount: 0, generate }
  }
  const { generatorForFile, generatorForText } = await import('./schema-generator.ts')
  return source === 'schema.string' ? generatorForText(text) : generatorForFile(text)
}

function keyFieldOf(properties: Properties, { key, fieldNames }: RecordGenerator): string | null {
  const name = textOf(properties, 'schema.keyfield')
  if (name === '') return key
  if (fieldNames.includes(name)) return name
  throw new ConfigError(`schema.keyfield is "${name}", but the fields are ${fieldNames.join(', ')}`)
}

function inputFor(
  randomInt: RandomInt,
  state: Pick<GeneratorInput, 'iteration' | 'nowMs' | 'counters'>,
): GeneratorInput {
  return {
    ...state,
    randomInt,
    pick: (...choices) => choices[randomInt(choices.length)] ?? choices[0],
  }
}

/** A mulberry32 generator seeded per record, so that a restart needs only the iteration. */
export function createRandom(seed: number, iteration: number): RandomInt {
  let state = (Math.imul(seed + 1, 0x9e3779b1) ^ Math.imul(iteration + 1, 0x85ebca6b)) >>> 0
  return (limit) => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * limit)
  }
}
