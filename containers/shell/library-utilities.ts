// Runs the interpreter's own utilities, and stops where they would differ from the real ones.
import { isUtf8 } from 'node:buffer'
import { posix } from 'node:path'
import { UnsupportedCall } from '../model/program.ts'
import type { Call, Output, ShellCommand } from './command.ts'

/** A variable that marks a command as one that must not be rewritten. */
export const UTILITY_MARK = '__utility'

/** The real utility would fail too. Any other error may be a feature that the interpreter lacks. */
const GENUINE_ERROR = /No such file|File exists|Is a directory/i
/** A command, the characters in its standard input, and one that it should treat in the same way. */
const MISHANDLED_CHARACTERS: readonly (readonly [RegExp, RegExp, string])[] = [
  [/^awk (?!.*(\\[rs]|:space:|>> *"))/s, /\r/g, '\uE000'],
  [/^awk (?!.*>> *").*toupper/s, /ß/g, '\uE000'],
  [
    /^(grep( -\S+)* -[a-zA-Z]*w|(awk|e?grep|sed) .*(\\[wWb]|:(alpha|alnum):))/s,
    /(?![\0-\x7f])\p{L}/gu,
    'Q',
  ],
  [/^sed .*s(\W)[^/]*[*?]\1[^/]+\1g/, /[^\0-\x7f]/g, '\uE000\uE000'],
  [/^fold /, /[^\0-\x7f]|\r/g, '\uE000\uE000'],
]
/** As in `or|order`. POSIX takes the longest alternative, and the interpreter the first. */
const PREFIX_FIRST = String.raw`(?<!\w)(?<word>\w+)\\?\|(\w+\\?\|)*\k<word>\w+\b(?!\\?\)\$)`
const PREFIX_FEATURE = 'an alternative that begins with an earlier one'
/** The interpreter accepts these features, but its results differ from the real utility's. */
const WRONG_RESULTS: readonly (readonly [program: string, pattern: RegExp, feature: string])[] = [
  ['awk', /(?<!\\)\\[<>]/, '\\< and \\>'],
  ['awk', /\bRS *= *(""|$| )/, 'an empty RS'],
  ['awk', /\b(asorti?|strtonum|patsplit|and|x?or|[lr]shift|typeof|isarray)\(/, "gawk's functions"],
  ['awk', new RegExp(`(sub|match|split) *\\(.*${PREFIX_FIRST}`), PREFIX_FEATURE],
  ['grep', new RegExp(`(?<!\\S)-[a-zA-Z]*o.*${PREFIX_FIRST}`), PREFIX_FEATURE],
  ['grep', /^(?=(.* )?-[a-zA-Z]*o)(.* )?-[ABC] ?\d/, '-o with context lines'],
  ['grep', /^(?=(.* )?-[a-zA-Z]*c)(.* )?-[a-zA-Z]*[mo](?![a-z]{3})/, '-c with -m or -o'],
  ['grep', /^(?!(.* )?-[a-zA-Z]*[FP]).*(?<!\\)\\[<>d]/, '\\<, \\> and \\d'],
  [
    'grep',
    /^(-\S+ )*-[a-zA-Z]*w[a-zA-Z]*( -\S+)* (?![-\w]|\[[-\w]+\]\+?( |$))|^(-\S+ )*-[a-zA-Z]*w.*([^-\w+\]]|\\w)$/,
    '-w with this pattern',
  ],
  ['od', /(?<!\S)-tx1|^(?!.*-A ?n)/, '-tx1 or offsets'],
  ['sed', new RegExp(`(?<![a-z])s\\W.*${PREFIX_FIRST}`), PREFIX_FEATURE],
  ['sed', /(?<!\\)\\[ULul](?=[&\\])/, '\\U and \\L'],
  ['sed', /,(\d+|\$|\/[^/]*\/) *c[ \\]/, 'c with a range'],
  ['sed', /(?<![a-z])s(\W).*\1.*\1([2-9]g|g[2-9])/, 'g with a number'],
  [
    'sed',
    /(?<![a-z])s(\W).*[*?]\1.*\1[2-9]/,
    'a number after a pattern that may match an empty text',
  ],
  ['sed', /(?<!\\)\\[<>]|(?<![a-z])s(\W)(\*|.*\1[^/]*\\x[\da-f]{2})/, 'this escape or pattern'],
]

/** Stops the script if the result may differ from the real utility's. */
export async function runUtility(name: string, call: Call): Promise<Output> {
  const output = await execute(name, call)
  const command = `${name} ${call.args.join(' ')}`

  // A character does no harm if the result is the same with one that the interpreter handles.
  for (const [pattern, characters, substitute] of MISHANDLED_CHARACTERS) {
    const replace = (text: unknown): string => String(text).replaceAll(characters, substitute)
    const [character] = (pattern.test(command) && String(call.stdin).match(characters)) || []
    if (character === undefined) continue

    const other = await execute(name, { ...call, stdin: Buffer.from(replace(call.stdin)) })
    if (other.exitCode !== output.exitCode || replace(other.stdout) !== replace(output.stdout))
      reject(name, `the character ${JSON.stringify(character)} in this input`)
  }
  return output
}

async function execute(name: string, { args, env, cwd, stdin, context }: Call): Promise<Output> {
  for (const [program, pattern, feature] of WRONG_RESULTS) {
    if (program === name && pattern.test(args.join(' '))) reject(name, feature)
  }

  // The interpreter's versions bypass the checks in `ScriptFiles`.
  for (const path of /^(cp|mv|ln|ls|find|stat)$/.test(name) ? args : []) {
    if (!path.startsWith('-')) await context.fs.exists(posix.resolve(cwd, path))
  }

  const result = await context.exec?.(`${UTILITY_MARK}= ${name}`, {
    args: [...args],
    env: { ...env, PATH: '/usr/bin' },
    replaceEnv: true,
    cwd,
    stdin: stdin.toString('latin1'),
    stdinKind: 'bytes',
  })

  const { exitCode = 1, stdout = '', stderr = '' } = result ?? {}
  if (exitCode !== 0 && stderr !== '' && !GENUINE_ERROR.test(stderr)) {
    throw new UnsupportedCall(`Kafkette's ${name} failed: ${stderr.split('\n')[0]}`)
  }
  if (!isUtf8(stdin) && /[^\0-\x7f]/.test(stdout)) reject(name, 'input that is not UTF-8')
  return { exitCode, stdout, stderr }
}

/** Runs the interpreter's utility, and corrects its output. */
export function edited(name: string, edit: (stdout: string, call: Call) => string): ShellCommand {
  return async (call) => {
    const output = await runUtility(name, call)
    return { ...output, stdout: edit(String(output.stdout), call) }
  }
}

export function reject(name: string, feature: string): never {
  throw new UnsupportedCall(`Kafkette's ${name} does not support ${feature}`)
}
