import type { JSX } from 'preact'
import type { PartitionState } from '../../../../fixture/observer/model/frame.ts'
import type { Payload } from '../../../../fixture/observer/model/responses.ts'
import { leaderLogOf } from '../partition-totals.ts'
import { RecordTable } from '../record-table.tsx'

/** The records that a frame has, for a page without a server. */
export function TailRecords({
  partitions,
}: {
  readonly partitions: readonly PartitionState[]
}): JSX.Element {
  const records = partitions.flatMap((state) => {
    const log = leaderLogOf(state)
    return (log?.tail?.cells ?? [])
      .filter(({ offset }) => offset < (log?.highWatermark ?? 0))
      .map(({ key, value, ...cell }) => ({
        ...cell,
        partition: state.partition,
        key: payloadOf(key),
        value: payloadOf(value),
        headers: [],
      }))
  })
  const isKnown = partitions.some((state) => leaderLogOf(state)?.tail !== undefined)
  return (
    <section aria-labelledby="records-title">
      <h3 id="records-title">Latest replicated records</h3>
      <RecordTable
        records={records}
        empty={
          isKnown ? 'There are no records.' : 'This page does not have the records of this topic.'
        }
      />
    </section>
  )
}

function payloadOf(text: string | null): Payload | null {
  return text === null
    ? null
    : { text, isBinary: false, isTruncated: false, sizeBytes: text.length }
}
