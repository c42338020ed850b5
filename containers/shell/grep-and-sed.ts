// Adapts options and patterns to the interpreter's grep and sed.
import { posix } from 'node:path'
import type { Call, Output } from './command.ts'
import { reject, runUtility } from './library-utilities.ts'

/** A substitution, or an address. */
const SED_PATTERN =
  /(?<![a-z])(s([/|#,@:!~])(?:\\.|(?!\2)[^\\])*\2)((?:\\.|(?!\2)[^\\])*)|(?<=(?:^|[;,{\n])\s*)\/(?:\\.|[^/\\])*\//g
/** A command that decides whether the output ends with a line break. Patterns and texts are skipped. */
const SED_ENDING = new RegExp(
  String.raw`(?:${SED_PATTERN.source})(?:(?!\w)\2\w*)?|(?<=^|[\d$/!;{]\s*)(?:([Ggnqx](?= *(?:[;}\n]|$))|c[ \\].*)|[ai][ \\].*)`,
  'gs',
)
const PROBE_MARK = '__reached_'
const REGEX_TOKEN = /\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\?./gs
/** A `\<` before a required letter, or a `\>` after a letter. Both are equal to `\b`. */
const WORD_BOUNDARY = /(?<!\\)\\<(?=\w(?!\\?[*?{]))|(?<=(?<!\\)\w)\\>/g

/** The interpreter's grep lacks -s, which only hides errors, and GNU's `\+` and `\?`. */
export async function grep(call: Call): Promise<Output> {
  const isBasic = !call.args.some((arg) => /^-[a-z]*[EFP]|^--(extended|fixed|perl)/.test(arg))
  const repeats: Record<string, string> = isBasic ? { '\\+': '\\{1,\\}', '\\?': '\\{0,1\\}' } : {}
  const args = call.args
    .map((arg) => arg.replaceAll(REGEX_TOKEN, (token) => repeats[token] ?? token))
    .filter((arg) => arg !== '-s')
    .map((arg) => arg.replace(/^(-[qiFExw]*)s(?=[qiFExw]*$)/, '$1'))
  const adapted = adaptGrepPattern(args)
  const output = await runUtility('grep', { ...call, args: adapted })
  if (!/^\d+-/m.test(String(output.stdout)) || !args.some((arg) => /^-[a-zA-Z]*n/.test(arg)))
    return output

  // The interpreter numbers a match as a context line if it closely follows another match.
  const { stdout } = await runUtility('grep', { ...call, args: [...adapted, '-A0', '-B0'] })
  const matches = new Set(String(stdout).match(/^\d+(?=:)/gm))
  const mark = (start: string, line: string): string => (matches.has(line) ? `${line}:` : start)
  return { ...output, stdout: String(output.stdout).replaceAll(/^(\d+)-/gm, mark) }
}

/** The interpreter's -w requires a word character at each end of the match. */
function adaptGrepPattern(args: readonly string[]): readonly string[] {
  const at = args.findIndex(
    (arg, index) => !arg.startsWith('-') && !/^-\w*[mABC]$/.test(args[index - 1] ?? ''),
  )
  const flags = args.slice(0, at).join('')
  if (at < 0 || /--\w|[fP]|e./.test(flags) || args.slice(at).some((arg) => /^-.|\n/.test(arg)))
    return args

  const isExtended = flags.includes('E')
  const pattern = flags.includes('F')
    ? String(args[at]).replaceAll(/[$*.[\\^]/g, '\\$&')
    : adaptRegex(String(args[at]), isExtended)
  const wrapsWord = /^[^ox]*w[^ox]*$/.test(flags)
  const [before, after] = ['(^|[^[:alnum:]_])(', ')([^[:alnum:]_]|$)'].map((text) =>
    isExtended ? text : text.replaceAll(/[(|)]/g, '\\$&'),
  )

  // -x overrides -w, and -c and -q override -o.
  const unused = `F${wrapsWord || flags.includes('x') ? 'w' : ''}${/[cq]/.test(flags) ? 'o' : ''}`
  const options = args.slice(0, at).map((arg) => arg.replaceAll(new RegExp(`[${unused}]`, 'g'), ''))
  return [
    ...options.filter((arg) => arg !== '-'),
    wrapsWord ? before + pattern + after : pattern,
    ...args.slice(at + 1),
  ]
}

/** The interpreter unescapes a replacement twice, and ignores -E in an address. */
export function sed(call: Call): Promise<Output> {
  const isExtended = call.args.some((arg) => /^-[a-z]*[Er]|^--regexp-extended/.test(arg))
  const toBasic = (token: string): string =>
    isExtended && /^\\?[+?|(){}]$/.test(token) ? `\\${token}`.replace('\\\\', '') : token

  const args = call.args.map((arg) =>
    arg.replaceAll(SED_PATTERN, (address, start?: string, delimiter = '', replacement = '') =>
      start === undefined
        ? adaptRegex(address, isExtended).replaceAll(REGEX_TOKEN, toBasic)
        : `s${delimiter}${adaptRegex(start.slice(2, -1), isExtended)}${delimiter}` +
          String(replacement).replaceAll('\\\\', '$&$&'),
    ),
  )
  const hasFile = args.some((arg) => call.shell.files.has(posix.resolve(call.cwd, arg)))
  const isComplete = hasFile || call.stdin.length === 0 || call.stdin.at(-1) === 0x0a
  return isComplete ? runUtility('sed', { ...call, args }) : sedIncompleteLine({ ...call, args })
}

/**
 * GNU's sed adds the missing line break if it runs `q`, or runs `c`, `G`, `g` or `x` on the last
 * line. A first run, which exits at those commands, shows whether this happens.
 */
async function sedIncompleteLine(call: Call): Promise<Output> {
  const probe = call.args.map((arg) =>
    arg.replaceAll(SED_ENDING, (text, _start, _delimiter, _replacement, command?: string) => {
      if (command === undefined) return text

      const exit = `{s/^/${PROBE_MARK}${command[0]}/;p;Q;}`
      return command === 'q' ? exit : `{$${exit};${command.replace(/^c.*/s, 'd')};}`
    }),
  )
  if (probe.join() === call.args.join()) return runUtility('sed', call)

  const { stdout } = await runUtility('sed', { ...call, args: probe })
  const command = String(stdout).split(PROBE_MARK)[1]?.[0]
  if (command === undefined) return runUtility('sed', call)

  // On the last line, `n` prints that line and exits.
  if (command === 'n') {
    const output = await runUtility('sed', call)
    const isQuiet = call.args.some((arg) => /^-[Er]*n|^--(quiet|silent)/.test(arg))
    return isQuiet ? output : { ...output, stdout: String(output.stdout).replace(/\n$/, '') }
  }

  // The hold space keeps a missing line break.
  if (
    /[Ggx]/.test(command) &&
    /[hHx][ ;].*[Ggx]/.test(call.args.join(' ').replaceAll(SED_PATTERN, '/'))
  )
    reject('sed', 'this command on input without a final line break')
  return runUtility('sed', { ...call, stdin: Buffer.concat([call.stdin, Buffer.from('\n')]) })
}

/** POSIX takes the longest of the alternatives that match, and the interpreter the first. */
export function adaptRegex(pattern: string, isExtended: boolean): string {
  const list = isExtended
    ? /(?<=^|(?<!\\)\()\w+(\|\w+)+(?=\)|$)/g
    : /(?<=^|\\\()\w+(\\\|\w+)+(?=\\\)|$)/g
  return pattern.replaceAll(WORD_BOUNDARY, '\\b').replaceAll(list, (text, last: string) => {
    const bar = last.replace(/\w+/, '')
    return text
      .split(bar)
      .toSorted((a, b) => b.length - a.length)
      .join(bar)
  })
}
