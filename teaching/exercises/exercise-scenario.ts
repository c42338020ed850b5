// Turns an exercise into a scenario of `kafkette chaos`, which runs and judges the student's program.
import { randomBytes, randomInt } from 'node:crypto'
import type { Cluster, RecordToProduce } from '../../fixture/index.ts'
import type {
  CustomExpectation,
  DeliveryExpectation,
  Scenario,
  ScheduledFault,
} from '../../scenarios/chaos/index.ts'
import { attempt } from '../../src/base/attempt.ts'

export const DEFAULT_INPUT = 'orders'
const CUSTOMERS = ['ana', 'ben', 'chen', 'dara', 'eli', 'femi', 'gus', 'hana', 'ivo', 'jun']
const MAX_AMOUNT = 1000
const INVALID_EVERY = 10
const ORDER: RecordTemplate = {
  key: '{customer}',
  value: { id: '{id}', customer: '{customer}', amount: '{amount}' },
}

/** In a string, `{id}`, `{customer}` and `{amount}` stand for the values of one record. */
interface RecordTemplate {
  readonly key?: string
  readonly value: Readonly<Record<string, unknown>>
}

/** The fields of an exercise that decide its verdict. */
export interface Grading {
  readonly name: string
  /** The topic that the program consumes. Default `orders`. */
  readonly input?: string
  /** Default: an order with an ID, a customer and an amount, keyed by the customer. */
  readonly record?: RecordTemplate
  /** Every tenth input is this record. Those inputs, and no others, must reach this topic. */
  readonly deadLetter?: { readonly topic: string; readonly record: RecordTemplate }
  readonly expect: DeliveryExpectation
  readonly faults: readonly ScheduledFault[]
}

/** Each call has new random IDs, so a program cannot have its output built in. */
export function scenarioOf(grading: Grading, app: Scenario['app']): Scenario {
  const { name, input = DEFAULT_INPUT, record = ORDER, deadLetter, expect, faults } = grading
  const prefix = randomBytes(3).toString('hex')
  const records: RecordToProduce[] = []
  const invalidIds = new Set<string>()

  const createRecord = (index: number): RecordToProduce => {
    const id = `${prefix}-${index + 1}`
    if (deadLetter === undefined || (index + 1) % INVALID_EVERY > 0) return fill(record, id, index)

    invalidIds.add(id)
    return fill(deadLetter.record, id, index)
  }

  return {
    name,
    app,
    input: {
      topic: input,
      records: (index) => (records[index] ??= createRecord(index)),
      hasUniqueIds: true,
      hasInvalidRecords: deadLetter !== undefined,
    },
    faults,
    expect: [
      { match: 'json:id', ...(deadLetter && { deadLetters: [deadLetter.topic] }), ...expect },
      ...(expect.guarantee === 'ordered' ? [onePartitionPerKey(input, expect.output)] : []),
      ...(deadLetter ? [onlyInvalidRecords(deadLetter.topic, expect.output, invalidIds)] : []),
    ],
    timeout: '30s',
  }
}

function fill(template: RecordTemplate, id: string, index: number): RecordToProduce {
  const amount = 1 + randomInt(MAX_AMOUNT)
  const customer = CUSTOMERS[index % CUSTOMERS.length] ?? ''
  const values: Readonly<Record<string, string>> = { id, customer, amount: String(amount) }

  return JSON.parse(JSON.stringify(template), (_, value: unknown) => {
    if (value === '{amount}') return amount
    if (typeof value !== 'string') return value
    return value.replaceAll(/\{(id|customer|amount)\}/g, (_all, name: string) => values[name] ?? '')
  }) as RecordToProduce
}

/** The guarantee `ordered` accepts new keys, which an exercise on order must not. */
function onePartitionPerKey(input: string, output: string): CustomExpectation {
  const check = async (k: Cluster): Promise<void> => {
    const outputs = await readIds(k, output)
    const keyOf = new Map((await readIds(k, input)).map(({ id, key }) => [id, key]))

    for (const [key, [first, ...others]] of Map.groupBy(outputs, ({ id }) => keyOf.get(id))) {
      const other = others.find(({ partition }) => partition !== first?.partition)
      if (typeof key !== 'string' || first === undefined || other === undefined) continue
      throw new Error(
        `Records "${first.id}" and "${other.id}" both had the key "${key}" in "${input}", but went to ` +
          `partitions ${first.partition} and ${other.partition} of "${output}", so a reader can get them in either order`,
      )
    }
  }
  return { name: 'one partition for each key', check }
}

/** A guarantee accepts any record as a dead letter, and any record as an output. */
function onlyInvalidRecords(
  topic: string,
  output: string,
  invalidIds: ReadonlySet<string>,
): CustomExpectation {
  const check = async (k: Cluster): Promise<void> => {
    const valid = (await readIds(k, topic)).find(({ id }) => !invalidIds.has(id))
    if (valid !== undefined)
      throw new Error(`Record "${valid.id}" is valid, but went to "${topic}"`)

    const invalid = (await readIds(k, output)).find(({ id }) => invalidIds.has(id))
    if (invalid !== undefined)
      throw new Error(`Record "${invalid.id}" is invalid, but went to "${output}"`)
  }
  return { name: 'only invalid records are dead letters', check }
}

/** Leaves out the records without an ID, which the guarantee judges. */
async function readIds(
  k: Cluster,
  topic: string,
): Promise<{ readonly id: string; readonly key: string | null; readonly partition: number }[]> {
  return (await k.read(topic)).flatMap(({ key, value, partition }) => {
    const id = attempt(() => (JSON.parse(value ?? '') as { readonly id: unknown }).id)
    return typeof id === 'string' ? { id, key, partition } : []
  })
}
