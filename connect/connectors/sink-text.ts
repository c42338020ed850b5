import { warnIfLossy, warnOfSurrogate } from '../../src/real/loss-warning.ts'
import { formattingSchema } from '../api/data/float-hints.ts'
import { javaText } from '../api/data/java-text.ts'
import type { SinkRecord } from '../api/plugin-types.ts'

/** A record's value as text. Warns if writing it to `place` as UTF-8 changes the data. */
export function valueText(record: SinkRecord, place: string): string {
  const { value } = record
  const format = (): string => javaText(value, formattingSchema(record, 'value'))
  const text =
    typeof value === 'string' ? value : warnIfLossy(format, (loss) => `In ${place}, ${loss}`)
  warnOfSurrogate(text, place)
  return text
}
