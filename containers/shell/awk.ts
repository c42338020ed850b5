// Adapts a program to the interpreter's awk. No WebAssembly build of awk has a suitable license.
import { posix } from 'node:path'
import { UnsupportedCall } from '../model/program.ts'
import { joinOutputs, linesOf, type CommandCall, type Output } from './command.ts'
import { readOperands, reject, runUtility } from './library-utilities.ts'

const AWK_SEPARATOR = /(?<=^-F|^FS=|\bFS *= *")[.|*+?$([](?="|$)/
const AWK_FORMAT = /(\bs?printf\s*\(?\s*)("(?:\\.|[^"\\])*")/g
const AWK_REPLACEMENT = /(\bg?sub\s*\(\s*([/"])(?:\\.|(?!\2)[^\\])*\2\s*,\s*)("(?:\\.|[^"\\])*")/g
/** The pattern of a function, if it has no escapes. */
const AWK_REGEX = /(?<=\b(?:g?sub *\(|match *\([$\w]+,) *\/)[^/\\]+(?=\/)/g
const AWK_STRING = String.raw`"(?:\\.|[^"\\])*"`
/** A comma and an expression, with up to two levels of brackets. */
const AWK_ARGUMENT = String.raw`,\s*(?:${AWK_STRING}|[([](?:${AWK_STRING}|[([](?:${AWK_STRING}|[^"()[\]])*[)\]]|[^"()[\]])*[)\]]|[^"()[\],;}\n>|#])+(?=[,;})\n]|>>? *"|\| *"|$)`
const AWK_PRINTF = new RegExp(String.raw`${AWK_FORMAT.source}\s*((?:${AWK_ARGUMENT})+)`, 'g')
const AWK_SPLIT = new RegExp(String.raw`\bsplit\((\$?\w+)(?:${AWK_ARGUMENT})+\)`, 'g')
const AWK_TEXT_COMPARISON = /(?<=(?:^|[(&|])\s*)(\$\w+) *([<>]=?|[=!]=) *"(?=[-\d.]+")/g
/** The functions print it before a feature that is not supported. */
const STOP_MARK = '__stop '
const EMPTY_MATCH = 'gsub with a pattern that matches an empty text'
const AWK_FUNCTIONS = `
function __int(x, isUnsigned) {
  x += 0
  if (isUnsigned && x < 0) print "${STOP_MARK}a negative number in an unsigned format"
  if (x > 2 ^ 53 || -x > 2 ^ 53) print "${STOP_MARK}an integer over 2 ^ 53"
  return x - x % 1
}
function __empty(isWrong) { if (isWrong) print "${STOP_MARK}${EMPTY_MATCH}"; return "" }
function __count(fields, text) { return text == "" ? 0 : fields }
function __round(x, digits, lower) {
  x += 0
  lower = x * 10 ^ digits
  lower -= lower % 1
  return (x * 2 ^ (digits + 1) % 2) ^ 2 == 1 && lower % 2 == 0 ? lower / 10 ^ digits : x
}`
const SYSTEM_MARK = '__system '
/** A `\<` before a required letter, or a `\>` after a letter. Both are equal to `\b`. */
const WORD_BOUNDARY = /(?<!\\)\\<(?=\w(?![*?{]))|(?<=(?<!\\)\w)\\>/g
/** The interpreter accepts these features, but its results differ from the real program's. */
const WRONG_RESULTS: readonly (readonly [pattern: RegExp, feature: string])[] = [
  [/(?<!\\)\\[<>]/, '\\< and \\>'],
  [/\bRS *= *(""|$| )/, 'an empty RS'],
  [/\b(asorti?|strtonum|patsplit|and|x?or|[lr]shift|typeof|isarray)\(/, "gawk's functions"],
  [
    /(sub|match|split) *\(.*(?<!\w)(?<word>\w+)\|(\w+\|)*\k<word>\w+\b(?!\)\$)/,
    'an alternative that begins with an earlier one',
  ],
]

/** The interpreter has no `system()`. Where its result is unused, the commands can run afterwards. */
export async function awk(call: CommandCall): Promise<Output> {
  if (/(^| )-f \S+ -/.test(call.args.join(' '))) reject('awk', 'an option after -f')

  const args = call.args
    .flatMap((arg, at) =>
      arg === '-f'
        ? []
        : call.args[at - 1] === '-f'
          ? call.shell.readScript(posix.resolve(call.cwd, arg))
          : arg,
    )
    // A separator of one character is not a regular expression.
    .map((arg, at) =>
      call.args[at - 1] === '-F'
        ? arg.replace(/^[.|*+?$([]$/, '[$&]')
        : arg.replace(AWK_SEPARATOR, '[$&]'),
    )
    .map((arg) => arg.replaceAll(AWK_REGEX, sortAlternatives).replaceAll(WORD_BOUNDARY, '\\b'))
    .map(keepAwkBackslashes)
    .map(guardEmptyMatches)
    .map(convertAwkNumbers)
    .map((arg) => arg.replaceAll(/(?<=[{;\n]\s*)system *\(/g, `print "${SYSTEM_MARK}" (`))
  for (const [pattern, feature] of WRONG_RESULTS) {
    if (pattern.test(args.join(' '))) reject('awk', feature)
  }

  const inputs = [...(await readOperands(call)).values()]
  const { exitCode, stdout = '', stderr } = await runUtility('awk', { ...call, args })

  const [, unsupported] = String(stdout).split(STOP_MARK)
  if (unsupported !== undefined) reject('awk', unsupported.replace(/\n.*/s, ''))

  // The real programs disagree about large integers. All round a fraction to six digits.
  const [number] =
    /(?<![\w.])(\d(\.\d+)?e(\+(1[5-9]|[2-9]\d)|-\d)|\d+\.\d{12,})\b/.exec(String(stdout)) ?? []
  if (number !== undefined && !inputs.some((text) => text.includes(number)))
    reject('awk', `printing ${number}`)

  const outputs: Partial<Output>[] = [{ stderr }]
  for (const line of linesOf(stdout)) {
    const words = ['sh', '-c', line.slice(SYSTEM_MARK.length)]
    outputs.push(
      line.startsWith(SYSTEM_MARK) ? await call.shell.spawn(words, call) : { stdout: line },
    )
  }
  return joinOutputs(outputs, exitCode)
}

/** The interpreter also replaces the empty match that follows a longer one. */
function guardEmptyMatches(program: string): string {
  return program.replaceAll(AWK_REPLACEMENT, (text, start: string, _, replacement, at: number) => {
    const [, quote, atom] = /^gsub\s*\(\s*(.)(\\?.|\[[^\]]*\]+|\(.*\))[*?].\s*,/.exec(start) ?? []
    if (atom === undefined || replacement === '""') return text

    const ending = /^\s*(?:,\s*([$\w]+)\s*)?\)/.exec(program.slice(at + text.length))
    if (ending === null) reject('awk', EMPTY_MATCH)
    return `${text} __empty(${ending[1] ?? '$0'} ~ ${quote}${atom}${quote})`
  })
}

/** POSIX takes the longest of the alternatives that match, and the interpreter the first. */
function sortAlternatives(pattern: string): string {
  return pattern.replaceAll(/(?<=^|\()\w+(\|\w+)+(?=\)|$)/g, (list) =>
    list
      .split('|')
      .toSorted((a, b) => b.length - a.length)
      .join('|'),
  )
}

/**
 * The interpreter formats `12ms` as 0, rounds `-1.5` down and `2.5` up, splits an empty text into
 * one field, and compares `"5"` as a number.
 */
function convertAwkNumbers(program: string): string {
  const convert = (arg: string, conversion = 's'): string => {
    const [, precision = 6, type] = /(?:\.(\d+))?l*(.)$/.exec(conversion) ?? []
    if (/[eEG]|^[-+ #]*[0+ #][\d.]*f/.test(conversion)) reject('awk', `%${conversion}`)
    if (type === 'f') return `, __round(${arg.slice(1)}, ${precision})`
    if (type === 's' || type === 'c') return arg
    return type === 'g'
      ? `, (${arg.slice(1)}) + 0`
      : `, __int(${arg.slice(1)}, ${Number(type !== 'd' && type !== 'i')})`
  }

  const converted = program
    .replaceAll(AWK_SPLIT, '__count($&, $1)')
    .replaceAll(AWK_TEXT_COMPARISON, '("." $1) $2 ".')
    .replaceAll(new RegExp(String.raw`${AWK_STRING}|\bint(?=\()`, 'g'), (token) =>
      token === 'int' && program.includes('{') ? '__int' : token,
    )
    .replaceAll(AWK_PRINTF, (text, start: string, format: string, list: string) => {
      const conversions = format.replaceAll('%%', '').match(/(?<=%)[-+ #\d.*l]*[a-z]/gi) ?? []
      if (conversions.some((each) => each.includes('*'))) return text
      return (
        start +
        format +
        list.replaceAll(new RegExp(AWK_ARGUMENT, 'g'), (arg) => convert(arg, conversions.shift()))
      )
    })
  return /__(int|round|count|empty)\(/.test(converted) ? converted + AWK_FUNCTIONS : converted
}

/** The interpreter unescapes formats and replacements twice. This gives the results of BusyBox. */
function keepAwkBackslashes(program: string): string {
  const rest = program.replaceAll(AWK_FORMAT, '').replaceAll(AWK_REPLACEMENT, '')
  if (/printf|sub\s*\(/.test(rest) && rest.includes('\\\\'))
    throw new UnsupportedCall(
      "Kafkette's awk supports a backslash only in a literal format or replacement",
    )

  return program
    .replaceAll(
      AWK_FORMAT,
      (_, start: string, text: string) => start + text.replaceAll('\\\\', '$&$&'),
    )
    .replaceAll(
      AWK_REPLACEMENT,
      (_, start: string, __, text: string) => start + text.replaceAll(/\\\\(?!\\*&)/g, '$&$&'),
    )
}
