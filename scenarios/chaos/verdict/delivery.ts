import { CopyCounter } from '../../../src/base/compare-records.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { finalsOf, isSameOutput, select } from './baseline-model.ts'
import { fieldsOf, findDifference, KEY, type Fields } from './record-fields.ts'
import { describeMatch, quote, textOf, type Item } from '../record-id.ts'
import type { RecordPosition } from '../report.ts'
import type { Output, Target } from './target.ts'

/** An input record and its outputs. */
export interface Delivered {
  readonly id: string
  readonly input: Item
  readonly outputs: readonly Item[]
}

/** The comparison of the outputs with the input. */
export interface Delivery {
  readonly target: Target
  readonly inputs: number
  readonly outputs: number
  /** The inputs that have at least one output. */
  readonly delivered: readonly Delivered[]
  /** `missing` lists the places of the outputs that they lack. */
  readonly lost: readonly (Delivered & { readonly missing: readonly string[] })[]
  readonly duplicated: readonly Delivered[]
  /**
   * Each record is in the output after `overtakenBy`, which follows it in the input. If `isSplit`, the
   * two have the same key, and are in different partitions instead.
   */
  readonly reordered: readonly (Delivered & {
    readonly overtakenBy: Delivered
    readonly isSplit?: boolean
  })[]
  /** Output records whose ID is missing, or is not in the input. */
  readonly unexpected: readonly Item[]
  /** Records of aborted transactions that have an output. */
  readonly aborted: readonly Delivered[]
  /** Outputs with the wrong value. `record` is null for the final value of a key. */
  readonly wrong: readonly { readonly record: Delivered | null; readonly problem: string }[]
  /** The number of inputs that have a dead letter in place of their usual outputs. */
  readonly deadLettered: number
  /** Inputs that have an output although they had none in the baseline. */
  readonly unlearned: readonly Delivered[]
}

const NOTHING = {
  delivered: [],
  lost: [],
  duplicated: [],
  reordered: [],
  unexpected: [],
  aborted: [],
  wrong: [],
  deadLettered: 0,
  unlearned: [],
}

/**
 * Both lists must be sorted by partition and offset. Throws `ConfigError` unless every input record
 * has a unique ID, because a duplicate could otherwise hide a loss. `aborted` are the records of
 * aborted transactions that the application may have seen.
 */
export function compareDelivery(
  target: Target,
  inputs: readonly Item[],
  outputs: readonly Item[],
  aborted: readonly Item[] = [],
): Delivery {
  const totals = { ...NOTHING, target, inputs: inputs.length, outputs: outputs.length }
  const ghosts = findForwarded(target, aborted, inputs, outputs)
  if (target.isFinal) return { ...totals, aborted: ghosts, wrong: compareFinals(target, outputs) }
  const byId = new Map<string, { id: string; input: Item; outputs: Item[] }>()
  for (const input of inputs) {
    const id = target.inputId(input)
    if (id === null || byId.has(id)) throw notUnique(target, input, id)
    byId.set(id, { id, input, outputs: [] })
  }
  const records = [...byId.values()]
  const abortedIds = new Set(aborted.map((input) => target.inputId(input)))
  const ghostIds = new Set(ghosts.map(({ id }) => id))
  const unexpected = outputs.filter((item) => {
    const ids = target.outputIds(item)
    for (const id of ids) byId.get(id)?.outputs.push(item)
    return !ids.some((id) => byId.has(id) || ghostIds.has(id)) && target.isPrimary(item.topic)
  })
  const results = records.map((record) => ({ record, ...compareOutputs(target, record) }))
  const where = (test: (result: (typeof results)[number]) => boolean): readonly Delivered[] =>
    results.filter(test).map(({ record }) => record)
  const duplicated = where(({ hasSurplus }) => hasSurplus)
  return {
    ...totals,
    delivered: records.filter((record) => record.outputs.length > 0),
    lost: results.flatMap(({ record, missing }) =>
      missing.length > 0 ? { ...record, missing } : [],
    ),
    duplicated,
    reordered: target.comparison.guarantee === 'ordered' ? findReordered(target, records) : [],
    // A service may store an ID for which it has responded with an error.
    unexpected: inputs[0]?.partition === -1 ? [] : unexpected,
    aborted: [...ghosts, ...duplicated.filter(({ id }) => abortedIds.has(id))],
    wrong: results.flatMap(({ record, problem }) => (problem === null ? [] : { record, problem })),
    deadLettered: where(({ isDeadLettered }) => isDeadLettered).length,
    unlearned: where(({ isUnlearned }) => isUnlearned),
  }
}

export type DefiniteViolation =
  | 'duplicated'
  | 'aborted'
  | 'wrong-value'
  | 'unexpected'
  | 'reordered'

/** The violation that further output cannot repair, if there is one. */
export function definiteViolation({ target, ...found }: Delivery): DefiniteViolation | null {
  const isExact = target.comparison.guarantee === 'exactly-once'
  if (isExact && found.duplicated.length > 0) return 'duplicated'
  if (found.aborted.length > 0) return 'aborted'
  if (!target.isFinal && found.wrong.length > 0) return 'wrong-value'
  if (found.reordered.length > 0) return 'reordered'
  return isExact && found.unexpected.length > 0 ? 'unexpected' : null
}

export function describePosition({ topic, partition, offset }: RecordPosition): string {
  return partition < 0
    ? `entry ${offset + 1} of ${topic}`
    : `${topic}-${partition} at offset ${offset}`
}

/** The aborted records that have an ID of their own, and an output with that ID. */
function findForwarded(
  target: Target,
  aborted: readonly Item[],
  inputs: readonly Item[],
  outputs: readonly Item[],
): readonly Delivered[] {
  if (aborted.length === 0) return []
  const taken = new Set(inputs.map((input) => target.inputId(input)))
  const byId = target.groupOutputs(outputs)
  return aborted.flatMap((input) => {
    const id = target.inputId(input)
    const found = id === null || taken.has(id) ? undefined : byId.get(id)
    return id === null || found === undefined ? [] : { id, input, outputs: found }
  })
}

function compareOutputs(
  target: Target,
  { id, input, outputs }: Delivered,
): {
  readonly missing: readonly string[]
  readonly hasSurplus: boolean
  readonly problem: string | null
  readonly isDeadLettered: boolean
  readonly isUnlearned: boolean
} {
  const { model, comparison } = target
  const { values, ignoreFields } = comparison
  const learned = model?.expected(id)
  const wanted = learned ?? [{ topic: target.place, fields: new Map() }]
  const missing = [...wanted]
  const result = { hasSurplus: false, problem: null as string | null, isUnlearned: false }
  const valueOf = (item: Item): Fields =>
    select(fieldsOf(item, id, ignoreFields), (field) => field !== KEY && field !== '(path)')
  const isCompared = wanted.some(({ fields }) => fields.size > 0)
  let deadLetters = 0
  for (const item of outputs) {
    const { topic } = item
    const peers = wanted.filter((each) => each.topic === topic || each.topic === '*')
    if (peers.length === 0) {
      if (target.isDeadLetter(topic)) deadLetters += 1
      else result.isUnlearned ||= wanted.length === 0
      continue
    }
    const fields = isCompared ? fieldsOf(item, id, ignoreFields) : new Map<string, string>()
    const output: Output = {
      topic: peers[0]?.topic ?? topic,
      fields: select(fields, model?.isCompared ?? Boolean),
    }
    const index = missing.findIndex((each) => isSameOutput(each, output))
    if (index >= 0) missing.splice(index, 1)
    else result.hasSurplus = true
    if (values === undefined || target.isDeadLetter(topic)) continue
    if (values === 'input' || model?.hasNoValues === true) {
      result.problem ??= describeDifference(valueOf(input), valueOf(item), 'the input')
    } else if (!peers.some((each) => isSameOutput(each, output))) {
      result.hasSurplus = false
      result.problem ??= describeDifference(peers[0]?.fields ?? fields, fields, 'the baseline')
    }
  }
  const isDeadLettered = deadLetters > 0 && missing.length > 0
  return {
    ...result,
    problem: result.problem?.replaceAll('{id}', () => id) ?? null,
    missing: isDeadLettered ? [] : missing.map(({ topic }) => topic),
    hasSurplus: result.hasSurplus || deadLetters > Number(isDeadLettered),
    isDeadLettered,
  }
}

function describeDifference(wanted: Fields, found: Fields, source: string): string | null {
  const difference = findDifference(wanted, found)
  if (difference === null) return null
  return `${difference.field} is ${difference.found}, but it was ${difference.expected} in ${source}`
}

function compareFinals(target: Target, outputs: readonly Item[]): Delivery['wrong'] {
  const [wanted, found] = [
    target.model?.finals ?? new Map<string, never>(),
    finalsOf(target, outputs),
  ]
  return [...new Set([...wanted.keys(), ...found.keys()])].flatMap((key) => {
    const [before, now] = [wanted.get(key), found.get(key)]
    let problem = `it is ${now === undefined ? 'missing' : 'not in the baseline'}`
    if (before !== undefined && now !== undefined) {
      problem = describeDifference(before.fields(), now.fields(), 'the baseline') ?? ''
    }
    return problem === ''
      ? []
      : { record: null, problem: `The final value of ${key} is wrong: ${problem}` }
  })
}

/**
 * Only the first output of a record in each partition counts. If keys repeat in the input, only their
 * order matters, because an application may process different keys concurrently.
 */
export function findReordered(
  target: Target,
  records: readonly Delivered[],
): Delivery['reordered'] {
  const copies = records.flatMap((record, index) =>
    record.outputs
      .filter(({ topic }) => target.isPrimary(topic) && !target.isDeadLetter(topic))
      .map((item) => ({ record, index, item })),
  )
  const keys = records.flatMap(({ input }) => textOf(input.keyBytes) ?? [])
  const isPerKey = new Set(keys).size < keys.length
  const reordered: Delivery['reordered'][number][] = []
  for (const inTopic of Map.groupBy(copies, ({ item }) => item.topic).values()) {
    inTopic.sort((a, b) => a.item.partition - b.item.partition || a.item.offset - b.item.offset)
    const counter = new CopyCounter(records.length)
    const firstByKey = new Map<string, (typeof inTopic)[number]>()
    for (const copy of inTopic) {
      const { record, index, item } = copy
      const key = textOf(record.input.keyBytes)
      const route = `${record.input.partition} ${item.partition} ${isPerKey ? key : ''}`
      const result = counter.add(index, route)
      if (typeof result === 'number') {
        reordered.push({ ...record, overtakenBy: records[result] as Delivered })
      }
      if (key === null || ![null, key].includes(textOf(item.keyBytes))) continue
      const first = firstByKey.get(`${record.input.partition} ${key}`) ?? copy
      firstByKey.set(`${record.input.partition} ${key}`, first)
      if (first.index !== index && first.item.partition !== item.partition) {
        reordered.push({ ...record, overtakenBy: first.record, isSplit: true })
      }
    }
  }
  return reordered
}

function notUnique({ comparison }: Target, input: Item, id: string | null): ConfigError {
  const match = describeMatch(comparison.match ?? 'key')
  const problem =
    id === null
      ? `the input record ${quote(textOf(input.bytes) ?? 'null')} has no ${match}`
      : `two input records have the ${match} ${quote(id)}`
  return new ConfigError(`${problem}; match records by a key, header or JSON field that is unique`)
}
