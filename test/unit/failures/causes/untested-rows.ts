import { fits, type Rule } from '../../../../failures/causes/rule.ts'

/** Names the rows that are not the first to fit any of the subjects. */
export function untestedRows<Subject>(
  rows: readonly Rule<Subject>[],
  subjects: readonly Subject[],
): string[] {
  const chosen = new Set(subjects.map((subject) => rows.find((row) => fits(row, subject))))
  return rows.flatMap((row, index) => (chosen.has(row) ? [] : `row ${index}: ${row.cause}`))
}
