import { tolerateLoss, UNPAIRED_SURROGATE } from '../../src/base/data-loss.ts'
import { formattingSchema } from '../api/data/float-hints.ts'
import { javaText } from '../api/data/java-text.ts'
import type { SinkRecord, SinkTaskContext } from '../api/plugin-types.ts'

/** A record's value as text. Reports a loss if the text, written as UTF-8, would change the data. */
export function valueText(
  record: SinkRecord,
  context: Pick<SinkTaskContext, 'reportLoss'>,
): string {
  const { value, topic } = record
  if (typeof value === 'string' && value.isWellFormed()) return value
  const report = (loss: string): void =>
    context.reportLoss?.(`In a value of topic "${topic}", ${loss}`)
  const text = tolerateLoss(() => javaText(value, formattingSchema(record, 'value')), report)
  if (!text.isWellFormed()) report(UNPAIRED_SURROGATE)
  return text
}
