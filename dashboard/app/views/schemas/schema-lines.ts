import { diffArrays } from 'diff'
import { formatJson } from './format-json.ts'

/** The time to compare two texts grows with the square of their differences. */
export const MAX_CHANGED_LINES = 2000
const MAX_JOINED_LENGTH = 90

export interface LineRun {
  readonly change: 'added' | 'removed' | null
  readonly lines: readonly string[]
}

/** Indents JSON, but keeps a short nested value, such as an Avro field, on one line. */
export function schemaLines(schema: string): readonly string[] {
  const formatted = formatJson(schema)
  if (formatted === schema) return schema.trimEnd().split(/\r?\n/)

  const lines: string[] = []
  const openings: number[] = []
  for (const line of formatted.split('\n')) {
    lines.push(line)
    if (/[{[]$/.test(line)) openings.push(lines.length - 1)
    if (!/^ +[}\]]/.test(line)) continue

    const start = openings.pop() ?? 0
    const [first = '', ...rest] = lines.slice(start, start + MAX_JOINED_LENGTH)
    const joined = [first, ...rest.map((each) => each.trim())].join(' ')
    const hasObjects = rest.some((each) => /},?$/.test(each) && each !== line)
    if (joined.length <= MAX_JOINED_LENGTH && !hasObjects) lines.splice(start, Infinity, joined)
  }
  return lines
}

/** Returns null if too many lines differ. A new trailing comma does not count as a change. */
export function compareLines(
  before: readonly string[],
  after: readonly string[],
): readonly LineRun[] | null {
  const runs = diffArrays([...before], [...after], {
    comparator: (a, b) => a === b || `${a},` === b || a === `${b},`,
    maxEditLength: MAX_CHANGED_LINES,
  })

  return (
    runs?.map(({ added, removed, value }) => ({
      change: added ? 'added' : removed ? 'removed' : null,
      lines: value,
    })) ?? null
  )
}
