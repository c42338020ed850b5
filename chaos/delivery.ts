import type { ReadRecord } from '../fixture/index.ts'
import { compareRecords } from '../src/base/compare-records.ts'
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
export function compareDelivery(
  expectation: DeliveryExpectation,
  inputs: readonly ReadRecord[],
  outputs: readonly ReadRecord[],
): Delivery {
  const { match = 'key' } = expectation
  const { groups, unexpected, reordered } = compareRecords(inputs, outputs, {
    by: (record) => idOf(record, match),
    foundBy: (record) => idOf(record, outputMatchOf(expectation)),
    partitionOf: ({ partition }) => partition,
  })
  const byInput = new Map<ReadRecord, Delivered>()
  for (const { id, expected, found } of groups) {
    const [input] = expected
    if (input === undefined) continue
    assertUniqueId(id, expected, match)
    byInput.set(input, { id, input, outputs: found })
  }
  const records = [...byInput.values()]
  const delivered = (input: ReadRecord): Delivered => byInput.get(input) as Delivered
  return {
    expectation,
    inputs: inputs.length,
    outputs: outputs.length,
    delivered: records.filter((record) => record.outputs.length > 0),
    lost: records.filter((record) => record.outputs.length === 0),
    duplicated: records.filter((record) => record.outputs.length > 1),
    reordered: reordered.map(({ record, overtakenBy }) => ({
      ...delivered(record),
      overtakenBy: delivered(overtakenBy),
    })),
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

function assertUniqueId(
  id: unknown,
  inputs: readonly ReadRecord[],
  match: RecordMatch,
): asserts id is string {
  if (typeof id === 'string' && inputs.length === 1) return
  const problem =
    typeof id === 'string'
      ? `two input records have the ${describeMatch(match)} ${quote(id)}`
      : `the input record ${quote(inputs[0]?.value ?? 'null')} has no ${describeMatch(match)}`
  throw new ConfigError(`${problem}; match records by a key, header or JSON field that is unique`)
}
