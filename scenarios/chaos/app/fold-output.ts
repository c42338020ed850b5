// Shortens the end of an application's output, so that an error fits on one screen.
import { redactText } from '../../../src/base/redaction.ts'

/** How much of the output of a process is kept. */
export const OUTPUT_CHARS = 8000
const MAX_ROWS = 8
const COLUMNS = 120
/** The message of a structured log line often begins after the first row. */
const MAX_LINE_CHARS = 2 * COLUMNS - 30
/** Numbers, and words with a digit, such as the parts of a timestamp or a UUID. */
const VARYING = /\b[\da-f]{4,}\b|\w*\d\w*/gi
/** Punctuation, Node's version, and the stack frames of Node and of libraries. */
const NOISE = /^[\s^{}[\](),]*$|^Node\.js v\d|^\s+at .*(?:node:|node_modules|<anonymous>\))/
const COLOUR = /\p{Cc}\[[\d;]*m/gu
const EXCEPTION = /\b[A-Z]\w*(?:Error|Exception): /
const PROBLEM = /error|exception|fail|invalid|fatal/i

/**
 * Indents the lines. Of those that differ only in timestamps or IDs, it keeps the last. If too
 * many remain, it prefers exceptions, then other errors, and then the latest lines.
 */
export function foldOutput(output: string): string {
  const lines = redactText(output.replaceAll(COLOUR, '')).split(/\r?\n/)
  // The first line has lost its beginning if the output was longer than the limit.
  const whole = lines.length > 1 && output.length > OUTPUT_CHARS - 10 ? lines.slice(1) : lines
  const groups = Map.groupBy(
    whole.filter((line) => !NOISE.test(line)),
    (line) => line.replaceAll(VARYING, '0'),
  )
  const folded = [...groups.values()].map((group) => {
    const line = group.at(-1) ?? ''
    const text = line.length > MAX_LINE_CHARS ? `${line.slice(0, MAX_LINE_CHARS)}...` : line
    return `  ${text}${group.length > 1 ? ` (${group.length} times)` : ''}`
  })

  const kept = new Set<string>()
  let rows = 0
  for (const line of new Set([
    ...folded.filter((each) => EXCEPTION.test(each)).toReversed(),
    ...folded.filter((each) => PROBLEM.test(each)).toReversed(),
    ...folded.toReversed(),
  ])) {
    rows += Math.ceil(line.length / COLUMNS)
    if (rows <= MAX_ROWS) kept.add(line)
  }

  return folded.filter((line) => kept.has(line)).join('\n')
}
