// Describes the results of `compareRecords`, which `kafkette chaos` and the fixture also use.
import type { PlacedRecord } from '../../ledger/record-counter.ts'
import { compareRecords } from '../../../src/base/compare-records.ts'
import { count } from '../../lessons/api/phrases.ts'
import { recordName } from '../sandbox/record-id.ts'

const by = ({ id }: { readonly id: number }): number => id

/** Describes the acknowledged records that the log lacks, or returns null. */
export function findMissing(
  acknowledged: readonly PlacedRecord[],
  log: readonly PlacedRecord[],
): string | null {
  const { missing } = compareRecords(acknowledged, log, { by })
  const [first] = missing
  if (first === undefined) return null
  const offset = first.offset < 0 ? '' : ` at offset ${first.offset}`
  const where = `${offset} of ${first.topic}-${first.partition}`
  return (
    `Missing: ${count(missing.length, 'acknowledged record')}. ` +
    `Record ${recordName(first.id)} was acknowledged${offset === '' ? '' : where} but is not in the log.`
  )
}

/** Describes the records that are in the log more than once, or returns null. */
export function findDuplicated(log: readonly PlacedRecord[]): string | null {
  const sent = [...new Map(log.map((record) => [record.id, record])).values()]
  const { duplicated, groups } = compareRecords(sent, log, { by })
  const [first] = duplicated
  if (first === undefined) return null
  const offsets = groups.find(({ id }) => id === first.id)?.found.map(({ offset }) => offset) ?? []
  return (
    `Duplicated: ${count(duplicated.length, 'record')}. Record ${recordName(first.id)} ` +
    `was sent once but is at offsets ${offsets.join(' and ')} of ${first.topic}-${first.partition}.`
  )
}
