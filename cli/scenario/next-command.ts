// Applies the changes that a setup error asks for to the user's own command line.
import { isDeepStrictEqual } from 'node:util'
import type { CommandChange, Flag, NextCommand } from '../../scenarios/chaos/internal.ts'
import { HIDDEN, redactCommand } from '../../src/base/redaction.ts'
import { flagsRequiring, scenarioWords, type ChaosFlags } from './chaos-flags.ts'
import { quoteWord } from './quote-word.ts'

const FLAG = /^(--[a-z-]+)(?:=(.*))?$/s
const REPEATABLE =
  /^--(?:output|env|proxy|topic|dead-letter|ignore-\w+|allow-untested|workload-header)$/
/** A service may reveal the topics that it needs one at a time. */
const MAX_CORRECTIONS = 20
const SHOW_OUTPUT: CommandChange = {
  reason: "Correct the problem above. The next command also shows all of the application's output.",
  add: [['--verbose']],
}

export interface CommandLine {
  /** The words after `kafkette`. Default: `chaos`. */
  readonly names?: readonly string[]
  /** The words between those and `--`, and their meaning. */
  readonly typed: readonly string[]
  readonly flags: ChaosFlags
  readonly command: readonly string[]
  readonly parse: (typed: readonly string[]) => ChaosFlags
  /** How often `correctLine` has changed it. */
  readonly corrections?: number
}

export function nextCommand(line: CommandLine, known: readonly CommandChange[]): NextCommand {
  const changes = known.length > 0 ? known : [SHOW_OUTPUT]
  // These two flags have secrets that their syntax does not reveal.
  const { user, workloadHeader } = line.flags
  const hidden = groupFlags(scenarioWords({ user, workloadHeader }))
  const flags = [
    ...groupFlags(line.typed).filter(([name]) => !hidden.some(([each]) => each === name)),
    ...hidden,
  ]

  const own = applyChanges(flags, changes)
  const words = ['npx', 'kafkette', ...(line.names ?? ['chaos']), ...own, '--', ...line.command]
  const command = redactCommand(words)
    .map((safe, index) =>
      safe === words[index] ? quoteWord(safe) : quoteSecret(words[index] ?? '', safe),
    )
    .join(' ')

  const reasons = changes.flatMap(({ reason }) => reason ?? [])
  if (command.includes(HIDDEN)) reasons.push(`Replace ${HIDDEN} with the secret.`)
  return { reasons, command }
}

/** Returns null unless every change is automatic, and one of them is new. */
export function correctLine(
  line: CommandLine,
  changes: readonly CommandChange[],
): CommandLine | null {
  const { parse, corrections = 0 } = line
  if (corrections >= MAX_CORRECTIONS || !changes.every(({ isAutomatic }) => isAutomatic))
    return null

  const flags = groupFlags(line.typed)
  const typed = applyChanges(flags, changes)
  if (isDeepStrictEqual(typed, applyChanges(flags, []))) return null
  return { ...line, typed, flags: parse(typed), corrections: corrections + 1 }
}

export function describeCorrection(changes: readonly CommandChange[]): string {
  const reasons = changes.flatMap(({ reason }) => reason ?? [])
  const words = changes.flatMap(({ add = [] }) => add.flat()).filter((word) => word !== undefined)
  return [...reasons, `Continuing with ${redactCommand(words).map(quoteWord).join(' ')}`].join(' ')
}

function applyChanges(
  given: readonly Flag[],
  changes: readonly CommandChange[],
): readonly string[] {
  let flags = given

  for (const { add = [], remove = [] } of changes) {
    const dependent = remove.flatMap(([name]) => flagsRequiring(name).map((each): Flag => [each]))
    flags = flags.filter((flag) => ![...remove, ...dependent].some((each) => isNamed(flag, each)))

    for (const flag of add) {
      const [name, value] = flag
      const replaced: Flag = REPEATABLE.test(name) ? [name, value?.split('=')[0]] : [name]
      const index = flags.findIndex((each) => isNamed(each, replaced))
      flags = index < 0 ? [...flags, flag] : flags.with(index, flag)
    }
  }

  return flags.flatMap((flag) => flag.filter((word) => word !== undefined))
}

function groupFlags(words: readonly string[]): readonly Flag[] {
  const flags: [string, string?][] = []
  for (const word of words) {
    const [, name, value] = FLAG.exec(word) ?? []
    const last = flags.at(-1)
    if (name === undefined && last !== undefined) last[1] = word
    else flags.push([name ?? word, value])
  }
  return flags
}

function isNamed([name, value]: Flag, [wanted, variable]: Flag): boolean {
  return name === wanted && (variable === undefined || value?.split('=')[0] === variable)
}

/** A secret that the shell took from a variable becomes that variable again. */
function quoteSecret(word: string, redacted: string): string {
  const candidates = Object.entries(process.platform === 'win32' ? {} : process.env)
  const longestFirst = candidates.toSorted(([, a = ''], [, b = '']) => b.length - a.length)

  for (const [name, value = ''] of longestFirst.filter(([each]) => /^[A-Z]\w*$/i.test(each))) {
    const parts = word.split(value)
    // The variable must cover all that is hidden, and the text around it must be known to be safe.
    const isSafe = redacted.startsWith(parts[0] ?? '') && redacted.endsWith(parts[1] ?? '')
    if (value !== '' && parts.length === 2 && isSafe)
      return parts.map((part) => part && quoteWord(part)).join(`"$${name}"`)
  }

  return quoteWord(redacted)
}
