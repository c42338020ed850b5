// Compares the records of a Kafkette connector with those of the Java connector, field by field.
import type { ReadRecord } from '../../../fixture/index.ts'
import {
  ExactNumber,
  isJsonArray,
  isJsonObject,
  jsonText,
  parseExactJson,
  type Json,
} from '../../../src/base/exact-json.ts'

/** With JsonConverter's defaults, `key` and `value` are `{ schema, payload }` or null. */
export type ChangeRecord = {
  readonly topic: string
  readonly partition: number
  readonly key: Json
  readonly value: Json
  readonly headers: Readonly<Record<string, string | null>>
}

type Mask = string | RegExp

/** Processing times, the connector's version and the random ID of a task's run. */
const ALWAYS_MASKED: readonly Mask[] = [
  /^value\.payload\.ts_[mun]s$/,
  'value.payload.source.version',
  'headers.__debezium.context.runId',
]
/** In a snapshot, the source time is the time at which the connector read the row. */
const SNAPSHOT_TIME = /^value\.payload\.source\.ts_[mun]s$/

/** Integers above 2^53 become `bigint`, and fractions `ExactNumber`, so nothing is rounded. */
export function parseRecord({ topic, partition, key, value, headers }: ReadRecord): ChangeRecord {
  const parse = (text: string | null) => (text === null ? null : parseExactJson(text, true))
  return { topic, partition, key: parse(key), value: parse(value), headers }
}

/** Returns the value at a dotted path such as `value.payload.after.id`, if there is one. */
export function valueAt(root: Json | undefined, path: string): Json | undefined {
  const step = (json: Json | undefined, name: string) =>
    isJsonObject(json) ? json[name] : undefined
  return path.split('.').reduce(step, root)
}

/**
 * Returns one line for each field that differs. A mask is a whole path or a pattern for paths. The
 * values at a masked path may differ, but both must be present and have the same type.
 */
export function differencesBetween(
  java: readonly ChangeRecord[],
  ours: readonly ChangeRecord[],
  masks: readonly Mask[] = [],
): string[] {
  return Array.from({ length: Math.max(java.length, ours.length) }, (_, index) => {
    const isSnapshot = valueAt(java[index], 'value.payload.op') === 'r'
    const all = [...ALWAYS_MASKED, ...masks, ...(isSnapshot ? [SNAPSHOT_TIME] : [])]
    return compare(java[index], ours[index], '', all).map((line) => `record ${index}: ${line}`)
  }).flat()
}

function compare(
  java: Json | undefined,
  ours: Json | undefined,
  path: string,
  masks: readonly Mask[],
): string[] {
  if (isMasked(path, masks) && typeOf(java) === typeOf(ours)) return []
  if (isJsonArray(java) && isJsonArray(ours)) {
    return (java.length >= ours.length ? java : ours).flatMap((item, index) => {
      const field = valueAt(item, 'field')
      const label = typeof field === 'string' ? field : index
      return compare(java[index], ours[index], `${path}[${label}]`, masks)
    })
  }
  if (isJsonObject(java) && isJsonObject(ours)) {
    const names = new Set([...Object.keys(java), ...Object.keys(ours)])
    return [...names].flatMap((name) =>
      compare(java[name], ours[name], path === '' ? name : `${path}.${name}`, masks),
    )
  }
  const [expected, actual] = [textOf(java), textOf(ours)]
  return expected === actual ? [] : [`${path}: Java has ${expected}, Kafkette has ${actual}`]
}

function isMasked(path: string, masks: readonly Mask[]): boolean {
  return masks.some((mask) => (typeof mask === 'string' ? mask === path : mask.test(path)))
}

function typeOf(json: Json | undefined): string {
  if (json === null) return 'null'
  return typeof json === 'bigint' || json instanceof ExactNumber ? 'number' : typeof json
}

function textOf(json: Json | undefined): string {
  if (json === undefined) return 'nothing'
  return json instanceof ExactNumber ? json.text : jsonText(json)
}
