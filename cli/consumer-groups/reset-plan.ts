import type { GroupReset, NewOffset } from '../offsets/new-offsets.ts'
import { ToolError } from '../tool-errors.ts'

const INVALID_FORMAT = 'com.fasterxml.jackson.databind.exc.InvalidFormatException'
const NO_CONTENT = 'com.fasterxml.jackson.databind.exc.MismatchedInputException'
const FIELD = /("(?:[^"]|"")*"|[^,]*)(?:,|$)/gy

/** Offsets by group. */
export type ResetPlan = ReadonlyMap<string, readonly NewOffset[]>

/** Writes `topic,partition,offset` lines for a single group, and adds a group column otherwise. */
export function exportPlan(resets: readonly GroupReset[], isSingle: boolean): string {
  return resets
    .flatMap(({ groupId, offsets }) =>
      offsets.map(({ topic, partition, offset }) =>
        [...(isSingle ? [] : [quoted(groupId)]), quoted(topic), partition, offset].join(','),
      ),
    )
    .map((line) => `${line}\n`)
    .join('')
}

/**
 * Parses the CSV of `--from-file`. `only` is the single `--group`, which the file may leave out.
 * Throws a `ToolError` that names the line, or whose cause does if Kafka has a message of its own.
 */
export function parsePlan(
  text: string,
  only: string | null,
  warn: (line: string) => void,
): ResetPlan {
  const rows = text
    .split(/\r\n?|\n/)
    .map((line, index) => ({ where: `line ${index + 1}`, fields: fieldsOf(line) }))
    .filter(({ fields }) => fields.length > 0)
  const first = rows[0]?.fields
  if (first === undefined) throw new ToolError('No content to map due to end-of-input', NO_CONTENT)
  const hasGroup = only === null || startsWithGroup(first, only)
  const expected = `expected ${hasGroup ? 'group,' : ''}topic,partition,offset`
  const plan = new Map<string, NewOffset[]>()
  for (const { where, fields } of rows) {
    const [group = '', topic = '', partition, offset, ...extra] = hasGroup
      ? fields
      : [only, ...fields]
    const problem = `${where}: ${expected}, found "${fields.join(',')}"`
    if (fields.length === 1 && /[;|\s]/.test(fields.join())) {
      throw new ToolError(`${problem}; separate the fields with commas`)
    }
    const entries = plan.get(group) ?? []
    entries.push({
      topic,
      partition: numberOf(partition, problem),
      offset: numberOf(offset, problem),
    })
    plan.set(group, entries)
    if (offset === undefined || partition === '' || offset === '')
      warn(`warning: ${problem}; a missing number is read as 0`)
    if (extra.length > 0) warn(`warning: ${problem}; the extra fields are ignored`)
  }
  return plan
}

/** A topic name may be a number, and a topic may be named like the group. */
function startsWithGroup(fields: readonly string[], group: string): boolean {
  const isGroup = fields[0] === group
  const hasFour = fields.length >= 4
  return isNumber(fields[1]) ? isGroup && hasFour : isGroup || hasFour
}

/** Drops trailing empty fields, which spreadsheets add. */
function fieldsOf(line: string): readonly string[] {
  const fields = [...line.trim().matchAll(FIELD)].map(([, field = '']) =>
    field.startsWith('"') ? field.slice(1, -1).replaceAll('""', '"') : field.trim(),
  )
  return fields.slice(0, fields.findLastIndex((field) => field !== '') + 1)
}

/** An empty field is valid and means 0. */
function isNumber(field = ''): boolean {
  return /^(?:[+-]?\d+)?$/.test(field)
}

function numberOf(field: string | undefined, context: string): number {
  if (isNumber(field)) return Number(field ?? '')
  const problem = `Cannot deserialize value of type \`int\` from String "${field}": not a valid \`int\` value`
  throw new ToolError(problem, INVALID_FORMAT, { cause: new ToolError(context) })
}

function quoted(field: string): string {
  return /[",\s]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field
}
