import type { RecordRow } from '../../../model/records.ts'
import type { TracedRecord } from '../../../model/trace.ts'

/** A record of a live cluster, a trace or a replay. A replay knows no timestamps, sizes or headers. */
export type RecordListRow = Omit<RecordRow, 'timestampMs'> &
  Partial<Pick<TracedRecord, 'timestampMs' | 'topic' | 'atMs'>>

export type Position = Pick<RecordListRow, 'topic' | 'partition' | 'offset'>

export function idOf({ topic = '', partition, offset }: Position): string {
  return `${topic} ${partition} ${offset}`
}

/** Reads the context headers of a Connect dead letter. Null if the record has none. */
export function describeDeadLetter({ headers }: RecordListRow): string | null {
  const field = (suffix: string): string | undefined =>
    headers.findLast(({ name }) => name === `__connect.errors.${suffix}`)?.value?.text
  if (field('topic') === undefined) return null

  // The message alone often only names the stage, so the root cause follows it.
  const lines = field('exception.stacktrace')?.split('\n') ?? []
  const cause = lines.findLast((line) => line.startsWith('Caused by: '))
  return [
    `${field('topic')}-${field('partition')} at ${field('offset')}:`,
    field('exception.message'),
    cause?.replace(/^Caused by: (\S+: )?/, ''),
  ].join(' ')
}
