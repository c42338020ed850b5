import type { ProducerHeader } from '../../../src/client/producer/producer-record.ts'
import type { RecordHeader } from '../../../src/wire/record-batch.ts'

/** A header identifies each record of the sandbox, so that the viewer can choose any key and value. */
export const ID_HEADER = 'sandbox.id'

export function idHeaders(id: number): readonly ProducerHeader[] {
  return [{ key: ID_HEADER, value: String(id) }]
}

/** Null for a record that the sandbox did not send. */
export function idOf(record: { readonly headers: readonly RecordHeader[] }): number | null {
  const value = record.headers.find(({ key }) => key === ID_HEADER)?.value
  return value === undefined || value === null ? null : Number(value.toString())
}

/** The value of a generated record, and the name of any record in a checker's message. */
export function recordName(id: number): string {
  return `#${id}`
}
