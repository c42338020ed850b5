import type { ReadRecord } from '../fixture/index.ts'
import { ConfigError } from '../src/base/errors.ts'
import { describeMatch, idOf, quote } from './record-id.ts'
import type { RecordPosition } from './report.ts'
import type { DeliveryExpectation, RecordMatch } from './scenario.ts'

/** An input record and its copies in the output. */
export interface Delivered {
  readonly id: string
  readonly input: ReadRecord
  readonly outputs: readonly ReadRecord[]
}

/** The comparison of an output topic with the input. */
export interface Delivery {
  readonly expectation: DeliveryExpectation
  readonly inputs: number
  readonly outputs: number
  readonly delivered: readonly Delivered[]
  readonly lost: readonly Delivered[]
  readonly duplicated: readonly Delivered[]
  /** Each record is in the output after `overtakenBy`, which follows it in the input. */
  readonly reordered: readonly (Delivered & { readonly overtakenBy: Delivered })[]
  /** Output records whose ID is missing, or is not in the input. */
  readonly unexpected: readonly ReadRecord[]
}

/**
 * Both lists must be sorted by partition and offset. Throws `ConfigError` unless every input record
 * has a unique ID, because a duplicate could otherwise hide a loss.
 */
export function compareRecords(
  expectation: DeliveryExpectation,
  inputs: readonly ReadRecord[],
  outputs: readonly ReadRecord[],
): Delivery {
  const byId = indexInputs(inputs, expectation.match ?? 'key')
  const unexpected: ReadRecord[] = []
  const reordered: Delivery['reordered'][number][] = []
  /** The latest input record so far, for each pair of an input and an output partition. */
  const latest = new Map<string, Delivered>()
  for (const output of outputs) {
    const id = idOf(output, outputMatchOf(expectation))
    const record = id === null ? undefined : byId.get(id)
    if (record === undefined) unexpected.push(output)
    if (record?.outputs.push(output) !== 1) continue
    const route = `${record.input.partition} ${output.partition}`
    const overtakenBy = latest.get(route)
    if (overtakenBy !== undefined && overtakenBy.input.offset > record.input.offset) {
      reordered.push({ ...record, overtakenBy })
    } else latest.set(route, record)
  }
  const records = [...byId.values()]
  return {
    expectation,
    inputs: inputs.length,
    outputs: outputs.length,
    delivered: records.filter((record) => record.outputs.length > 0),
    lost: records.filter((record) => record.outputs.length === 0),
    duplicated: records.filter((record) => record.outputs.length > 1),
    reordered,
    unexpected,
  }
}

/** The violation that further output cannot repair, if there is one. */
export function definiteViolation({
  expectation: { guarantee },
  ...found
}: Delivery): 'duplicated' | 'unexpected' | 'reordered' | null {
  if (guarantee === 'ordered') return found.reordered.length > 0 ? 'reordered' : null
  if (guarantee === 'at-least-once') return null
  if (found.duplicated.length > 0) return 'duplicated'
  return found.unexpected.length > 0 ? 'unexpected' : null
}

export function outputMatchOf({ match = 'key', outputMatch }: DeliveryExpectation): RecordMatch {
  return outputMatch ?? match
}

export function describePosition({ topic, partition, offset }: RecordPosition): string {
  return `${topic}-${partition} at offset ${offset}`
}

function indexInputs(
  inputs: readonly ReadRecord[],
  match: RecordMatch,
): Map<string, Delivered & { readonly outputs: ReadRecord[] }> {
  const byId = new Map<string, Delivered & { readonly outputs: ReadRecord[] }>()
  const advice = 'match records by a key, header or JSON field that is unique'
  for (const input of inputs) {
    const id = idOf(input, match)
    if (id === null) {
      const value = quote(input.value ?? 'null')
      throw new ConfigError(`the input record ${value} has no ${describeMatch(match)}; ${advice}`)
    }
    if (byId.has(id)) {
      throw new ConfigError(
        `two input records have the ${describeMatch(match)} ${quote(id)}; ${advice}`,
      )
    }
    byId.set(id, { id, input, outputs: [] })
  }
  return byId
}
