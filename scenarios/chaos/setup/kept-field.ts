// The ID of a sample record is a guess. The outputs show which of its fields the application keeps.
import { textOf } from '../../../failures/history/records/record-text.ts'
import { listFields, looksLikeId, type SampleField } from '../input/sample-record.ts'
import { isRecordMatch, type Item } from '../record-id.ts'
import { inputOf } from '../scenario-fields.ts'
import type { Scenario } from '../scenario.ts'
import type { CommandChange } from './command-change.ts'

/** Call this if the outputs lack the IDs. It looks for a field that they have, but that does not vary yet. */
export function findKeptField(
  scenario: Scenario,
  [first, second]: readonly Item[],
  outputs: readonly Item[],
): CommandChange | null {
  if (inputOf(scenario)?.isSample !== true || first === undefined || second === undefined)
    return null

  const others = fieldsOf(second)
  const constants = fieldsOf(first).filter(({ place, text }) =>
    others.some((each) => each.place === place && each.text === text),
  )
  const keys = new Set(outputs.map(({ keyBytes }) => textOf(keyBytes)))
  const values = new Set(outputs.flatMap(fieldsOf).map(({ text }) => text))
  const kept =
    constants.find(({ text }) => keys.has(text)) ??
    constants.find((field) => looksLikeId(field) && values.has(field.text))
  if (kept === undefined) return null

  return {
    reason: `The outputs have ${kept.place} of the sample.`,
    add: [['--match', kept.place]],
    isAutomatic: true,
  }
}

function fieldsOf({ keyBytes, bytes, headers }: Item): readonly SampleField[] {
  return listFields({ key: textOf(keyBytes), value: textOf(bytes), headers }).filter(({ place }) =>
    isRecordMatch(place),
  )
}
