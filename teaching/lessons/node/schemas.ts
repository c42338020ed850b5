import type { Observation } from '../../model/lesson-state.ts'
import { RegistryError } from '../../../platform/registry/client/index.ts'
import { PREFIX_BYTES, readSchemaId } from '../../../platform/registry/client/wire-format.ts'
import type {
  Incompatibility,
  ParsedSchema,
} from '../../../platform/registry/formats/schema-format.ts'
import { count } from '../api/phrases.ts'
import type { LessonEnvironment } from '../api/environment.ts'
import { defineLesson, type Lesson, type Round } from '../api/lesson.ts'
import { findLesson, LESSONS } from '../catalogue.ts'
import { fixtureOf } from '../runner/fixture-host.ts'
import { hex, readSchemas, watchSchemas } from './read-schemas.ts'

const TOPIC = 'orders'
const SUBJECT = `${TOPIC}-value`
const SHOWN_RECORDS = 5
const VIEW = ['schemas'] as const

const ITEM = { name: 'item', type: 'string' }
const PRICE = { name: 'price', type: 'int' }
const LONG_PRICE = { ...PRICE, type: 'long' }
const CURRENCY = { name: 'currency', type: 'string' }
const OPTIONAL_CURRENCY = { ...CURRENCY, default: 'EUR' }
const CUSTOMER = { name: 'customer', type: 'string' }

const WHOLE_SCHEMA = 'The whole schema'
const FIELD_NAMES = 'The field names'
const SCHEMA_ID = 'Only a schema ID'
const ACCEPTED = 'The registry accepts it'
const REJECTED = 'The registry rejects it'
const CONSUMERS = 'Consumers first'
const PRODUCERS = 'Producers first'
const EITHER = 'Any order works'
const ORDERS = [CONSUMERS, PRODUCERS, EITHER]

export const schemas: Lesson = defineLesson({
  ...findLesson('schemas', LESSONS),
  settings: {
    subject: { compatibility: ['BACKWARD', 'NONE'] },
    producer: { 'use.latest.version': 'true' },
  },
  async prepare(env, { subject }) {
    await env.createTopic(TOPIC)
    await setLevel(env, subject.compatibility)
    await register(env, [ITEM, PRICE])
    const refresh = watchSchemas(fixtureOf(env), TOPIC)
    await refresh()
    const level = subject.compatibility
    const rounds = [recordRound(env), ...newFieldRounds(env, level), ...upgradeRounds(env, level)]
    return rounds.map((round) => ({
      ...round,
      act: async () => {
        const observation = await round.act()
        await refresh()
        return observation
      },
    }))
  },
})

function recordRound(env: LessonEnvironment): Round {
  return {
    context:
      'Version 1 of the subject `orders-value` is an Avro record with the fields `item` and `price`. A producer will serialize an order with it.',
    question: "What does the record's value contain besides the field values?",
    choices: [WHOLE_SCHEMA, FIELD_NAMES, SCHEMA_ID],
    action: 'Produce an order',
    view: VIEW,
    explanation:
      'The serializer writes a zero byte, the four-byte schema ID and the field values. A consumer fetches the schema with that ID from the registry, and caches it. The broker only stores the bytes and does not validate them.',
    act: async () => {
      const bytes = await produce(env, { item: 'tea', price: 4 })
      const id = readSchemaId(bytes)
      const { schema } = await fixtureOf(env).k.registry.components.client.schema(id)
      const names = bytes.includes(ITEM.name) ? FIELD_NAMES : SCHEMA_ID
      return {
        answer: bytes.includes(schema) ? WHOLE_SCHEMA : names,
        facts: [
          `Magic byte and schema ID ${id}: \`${hex(bytes.subarray(0, PREFIX_BYTES))}\``,
          `Field values: \`${hex(bytes.subarray(PREFIX_BYTES))}\``,
          `The value has ${count(bytes.length, 'byte')}, and its schema has ${schema.length}.`,
        ],
      }
    },
  }
}

function newFieldRounds(env: LessonEnvironment, level: string): readonly Round[] {
  return [
    {
      context: `With the default compatibility level, \`BACKWARD\`, a consumer with the new schema must be able to read records of the previous version. This subject's level is \`${level}\`. The new schema adds the field \`currency\`, without a default.`,
      question: 'What happens to the new schema?',
      choices: [ACCEPTED, REJECTED],
      action: 'Register the schema',
      view: VIEW,
      explanation:
        'Old records have no `currency`, so a consumer with the new schema would have no value for the field. `BACKWARD` therefore rejects the schema, which stops a producer before it writes a record. `NONE` checks nothing, and the consumer would fail later.',
      act: () => tryRegister(env, [ITEM, PRICE, CURRENCY]),
    },
    {
      context: 'This time the field `currency` has the default `"EUR"`.',
      question: 'What happens to the new schema?',
      choices: [ACCEPTED, REJECTED],
      action: 'Register the schema',
      view: VIEW,
      explanation:
        "Avro resolves the writer's schema against the reader's schema. If the writer's schema lacks a field, the reader uses the field's default.",
      act: () => tryRegister(env, [ITEM, PRICE, OPTIONAL_CURRENCY]),
    },
    {
      context: 'An upgraded producer will write a second order, with the latest version.',
      question: "How many different schemas do the topic's records use then?",
      choices: ['1 schema', '2 schemas'],
      action: 'Produce another order',
      view: VIEW,
      explanation:
        'Registering a schema does not rewrite records. Each record keeps the ID of the schema that it was written with, so old and new records share the topic, and consumers must be able to read both.',
      act: async () => {
        await produce(env, { item: 'coffee', price: 5, currency: 'USD' })
        const { records } = await readSchemas(fixtureOf(env).k, TOPIC)
        // The student may have produced records that have no schema.
        const serialized = records.filter(({ schemaId }) => schemaId !== null)
        return {
          answer: count(new Set(serialized.map(({ schemaId }) => schemaId)).size, 'schema'),
          facts: serialized
            .slice(-SHOWN_RECORDS)
            .map(({ offset, schemaId }) => `Offset ${offset} has schema ID ${schemaId}.`),
        }
      },
    },
  ]
}

function upgradeRounds(env: LessonEnvironment, level: string): readonly Round[] {
  return [
    {
      context: `Producers and consumers are upgraded at different times. The level is still \`${level}\`, and the next version changes the type of \`price\` from \`int\` to \`long\`.`,
      question: 'In which order must the applications be upgraded?',
      choices: ORDERS,
      action: 'Register and compare',
      view: VIEW,
      explanation:
        'Avro can read an `int` as a `long`, but not the reverse. Such a change is only backward compatible: upgraded consumers can read old records, but old consumers fail on new records, so upgrade every consumer before the first producer.',
      act: () => findUpgradeOrder(env, [ITEM, LONG_PRICE, OPTIONAL_CURRENCY]),
    },
    {
      context:
        "The subject's level will change to `FORWARD`: a consumer with the previous version must be able to read new records. The next version adds the field `customer`, without a default.",
      question: 'In which order must the applications be upgraded?',
      choices: ORDERS,
      action: 'Set FORWARD, register and compare',
      view: VIEW,
      explanation:
        '`FORWARD` guarantees only that old consumers can read new records. Upgrade the producers first, and the consumers when they have read all old records. `FULL` requires both directions, so any order works. The `_TRANSITIVE` levels check all earlier versions instead of only the latest.',
      act: async () => {
        await env.step('The level changes to FORWARD')
        await setLevel(env, 'FORWARD')
        return findUpgradeOrder(env, [ITEM, LONG_PRICE, OPTIONAL_CURRENCY, CUSTOMER])
      },
    },
  ]
}

async function setLevel(env: LessonEnvironment, compatibility: string): Promise<void> {
  const host = fixtureOf(env)
  await env.during('the registry to set the level', () =>
    host.change(host.k.registry.request('PUT', `config/${SUBJECT}`, { compatibility })),
  )
}

function register(env: LessonEnvironment, fields: readonly object[]): Promise<number> {
  const host = fixtureOf(env)
  const schema = { type: 'record', name: 'Order', fields }
  return env.during('the registry to respond', () =>
    host.change(host.k.registry.register(SUBJECT, { schema })),
  )
}

async function tryRegister(
  env: LessonEnvironment,
  fields: readonly object[],
): Promise<Observation> {
  await env.step('A producer registers the new schema')
  try {
    const id = await register(env, fields)
    const { version } = await fixtureOf(env).k.registry.components.client.version(SUBJECT, 'latest')
    return { answer: ACCEPTED, facts: [`Schema ID: ${id}`, `Latest version: ${version}`] }
  } catch (error) {
    if (!(error instanceof RegistryError) || error.status >= 500) throw error
    // The rest of an incompatibility message repeats the previous schema.
    const [, type, description = error.message] =
      /errorType:'(\w+)', description:'(.*?)'(?:, additionalInfo|\})/.exec(error.message) ?? []
    const status = `HTTP status ${error.status}${type === undefined ? '' : `: \`${type}\``}`
    return { answer: REJECTED, facts: [status, description] }
  }
}

/** Registers a version, and checks it against the previous version in both directions. */
async function findUpgradeOrder(
  env: LessonEnvironment,
  fields: readonly object[],
): Promise<Observation> {
  const old = await latestVersion(env)
  const registration = await tryRegister(env, fields)
  if (registration.answer === REJECTED) return registration
  const next = await latestVersion(env)
  const [backward] = next.parsed.findIncompatibilities(old.parsed, { reader: 'new' })
  const [forward] = old.parsed.findIncompatibilities(next.parsed, { reader: 'old' })
  const facts = [
    `The registry accepted version ${next.version}.`,
    describeReading(next, old, backward),
    describeReading(old, next, forward),
  ]
  if (backward === undefined) return { answer: forward === undefined ? EITHER : CONSUMERS, facts }
  return { answer: forward === undefined ? PRODUCERS : 'No order works', facts }
}

interface Version {
  readonly version: number
  readonly parsed: ParsedSchema
}

async function latestVersion(env: LessonEnvironment): Promise<Version> {
  const { client } = fixtureOf(env).k.registry.components
  const found = await client.version(SUBJECT, 'latest')
  return { version: found.version, parsed: await client.parse(found, SUBJECT) }
}

function describeReading(reader: Version, writer: Version, problem?: Incompatibility): string {
  const verb = problem === undefined ? 'can' : 'cannot'
  const text = `A consumer with version ${reader.version} ${verb} read records of version ${writer.version}`
  return problem === undefined ? `${text}.` : `${text}: \`${problem.errorType}\``
}

/** Serializes the order with the latest version, and returns the value that the broker stored. */
async function produce(env: LessonEnvironment, order: object): Promise<Buffer> {
  await env.step(`A producer sends ${JSON.stringify(order)}`)
  return env.during('the order to be acknowledged', async () => {
    const [written] = await fixtureOf(env).change(
      fixtureOf(env).k.produce(TOPIC, [{ value: order }], { valueSchema: 'latest' }),
    )
    const [record] = await fixtureOf(env).k.read(TOPIC, { from: written?.offset, count: 1 })
    return record?.bytes ?? Buffer.alloc(0)
  })
}
