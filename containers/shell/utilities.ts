// Text and file utilities. Most are the interpreter's own, with corrections.
import { randomUUID } from 'node:crypto'
import { posix } from 'node:path'
import { parseArgs } from 'node:util'
import { messageOf } from '../../src/base/errors.ts'
import { UnsupportedCall } from '../model/program.ts'
import { compute } from './arithmetic.ts'
import { awk } from './awk.ts'
import {
  aliases,
  linesOf,
  readInputs,
  SUCCESS,
  type CommandCall,
  type Output,
  type ShellCommand,
  type ShellCommands,
} from './command.ts'
import { fold } from './fold.ts'
import { grep } from './grep.ts'
import { jq } from './jq.ts'
import { edited, reject, runUtility } from './library-utilities.ts'
import { formatAll } from './printf.ts'
import { ResultUse } from './result-use.ts'
import { sed } from './sed.ts'
import { sort } from './sort.ts'
import { testCommand } from './test-command.ts'

const NAMES = `column comm cp diff false find join ln ls md5sum mkdir mktemp
  mv printenv pwd readlink rev rm rmdir sha1sum sha256sum tee touch true which`.split(/\s+/)
/** A script runs as root, so that it takes the branch that installs its tools. */
const SYSTEM_FACTS: Readonly<Record<string, string>> = {
  id: 'uid=0(root) gid=0(root) groups=0(root)',
  'id -u': '0',
  'id -g': '0',
  'id -un': 'root',
  uname: 'Linux',
  'uname -s': 'Linux',
  'uname -m': 'x86_64',
  whoami: 'root',
}
const MAX_SEQUENCE = 1_000_000

const COMMANDS: ShellCommands = {
  ...Object.fromEntries(NAMES.map((name) => [name, (call: CommandCall) => runUtility(name, call)])),
  // There are no permissions, resource limits or terminal.
  ...aliases('chmod chown chgrp umask ulimit sync disown clear tput', () => SUCCESS),
  dos2unix: (call) => sed({ ...call, args: ['-i', 's/\r$//', ...call.args] }),
  realpath: (call) => runUtility('readlink', { ...call, args: ['-f', ...call.args] }),
  hostname: ({ shell }) => ({ exitCode: 0, stdout: `${shell.options.service.hostname}\n` }),
  ...Object.fromEntries(
    ['id', 'uname', 'whoami'].map((name) => [
      name,
      (call: CommandCall) => describeSystem(name, call),
    ]),
  ),
  uuidgen: () => ({ exitCode: 0, stdout: `${randomUUID()}\n` }),
  ...aliases('test __test', testCommand),
  // The interpreter's versions differ from GNU's in their padding, or at the ends of their input.
  uniq: edited('uniq', (text, { args }) =>
    args.some((arg) => /^-[a-z]*c|^--count/.test(arg))
      ? text.replaceAll(/^ *\d+/gm, (count) => count.padStart(7))
      : text,
  ),
  nl: edited('nl', (text) => text.replaceAll(/^( +)\t$/gm, '$1 ').replace(/[^\n]$/, '$&\n')),
  wc: edited('wc', (text) =>
    /^\d+( \d+)+\n$/.test(text) ? text.replaceAll(/\d+/g, (count) => count.padStart(7)) : text,
  ),
  dirname: edited('dirname', (text, { args }) => (args.join() === '/' ? '/\n' : text)),
  basename: edited('basename', (text, { args: [path = ''] }) =>
    text === '\n' && path !== '' ? `${posix.basename(path) || '/'}\n` : text,
  ),
  stat: edited('stat', (text) => {
    const [conversion] = /%[a-z]/i.exec(text) ?? []
    return conversion === undefined ? text : reject('stat', conversion)
  }),
  date: edited('date', completeDate),
  paste: (call) =>
    runUtility('paste', {
      ...call,
      args: call.args.every((arg, at) => /^-./.test(arg) || /^-s?d$/.test(call.args[at - 1] ?? ''))
        ? [...call.args, '-']
        : call.args,
    }),
  tac: (call) =>
    bytes(
      readInputs(call, call.args)
        .flatMap((text) => linesOf(text).reverse())
        .join(''),
    ),
  base64,
  cat,
  echo,
  expr,
  printf,
  seq,
  sort,
  tr,
  grep,
  egrep: (call) => grep({ ...call, args: ['-E', ...call.args] }),
  fgrep: (call) => grep({ ...call, args: ['-F', ...call.args] }),
  od,
  jq: (call) => jq(call),
  awk,
  cut,
  envsubst,
  fold,
  head,
  sed,
  tail,
}

export const UTILITIES: ShellCommands = Object.fromEntries(
  Object.entries(COMMANDS).map(([name, command]) => [name, reportMissingFiles(name, command)]),
)

function reportMissingFiles(name: string, command: ShellCommand): ShellCommand {
  return async (call) => {
    try {
      return await command(call)
    } catch (error) {
      if ((error as { code?: string }).code !== 'ENOENT') throw error
      return { exitCode: name === 'sort' ? 2 : 1, stderr: `${name}: ${messageOf(error)}\n` }
    }
  }
}

/** The interpreter's `cat` treats binary files as text. */
function cat(call: CommandCall): Output | Promise<Output> {
  const isPlain = call.args.every((arg) => call.shell.files.has(posix.resolve(call.cwd, arg)))
  return isPlain ? bytes(readInputs(call, call.args).join('')) : runUtility('cat', call)
}

/** The interpreter's date prints a conversion that it lacks. */
function completeDate(text: string, { args }: CommandCall): string {
  const isNow = !args.some((arg) => /^(-\w*d|--date)/.test(arg))
  const nanoseconds = (isNow ? String(Date.now()).slice(-3) : '').padEnd(9, '0')
  return text.replaceAll(/%(\d?)(.?)/g, (conversion, digits: string, letter: string) => {
    if (letter === 'N') return nanoseconds.slice(0, Number(digits || 9))
    return args.join().includes('%%') ? conversion : reject('date', conversion)
  })
}

/** The interpreter's `tr` lacks octal escapes. GNU's counts bytes, so it replaces `ö` twice. */
function tr(call: CommandCall): Promise<Output> {
  const { stdin } = call
  const args = call.args.map((arg) =>
    arg.replaceAll(/\\([0-7]{1,3})|\\./g, (escape, digits?: string) =>
      digits === undefined
        ? escape
        : String.fromCharCode(Number.parseInt(digits, 8)).replace(/[\\-]/, '\\$&'),
    ),
  )
  if (/[^\0-\x7f]/.test(args.join(''))) reject('tr', 'characters outside ASCII')

  // A complement has all bytes outside ASCII, and replaces or deletes each of them.
  const isComplement = args.some((arg) => /^-[ds]*[cC][ds]*$/.test(arg))
  const isChanged = isComplement && args.filter((arg) => !/^-[cCs]+$/.test(arg)).length === 2
  return runUtility('tr', {
    ...call,
    args,
    stdin: isChanged ? Buffer.from(stdin.toString('latin1')) : stdin,
  })
}

/** The interpreter's `echo` treats an escaped byte as a character. */
function echo(call: CommandCall): Output | Promise<Output> {
  const [option = '', ...words] = call.args
  if (!/^-n?en?$/.test(option) || !/\\(x[89a-f]|0[23]\d\d)/i.test(words.join(' ')))
    return runUtility('echo', call)

  const [text = '', rest] = words.join(' ').split(/(?<!\\)\\c/)
  return {
    exitCode: 0,
    stdout: formatAll(option.includes('n') || rest !== undefined ? '%b' : '%b\n', [text]),
  }
}

async function printf(call: CommandCall): Promise<Output> {
  const [option, variable = '', ...rest] = call.args
  const args = option === '-v' ? rest : call.args
  const [format = '', ...values] = args[0] === '--' ? args.slice(1) : args
  // Only the interpreter's `printf` formats times and stops at `\c`, so it handles those calls.
  const isOwn =
    !/%[-\d]*\(/.test(format) &&
    !(format.includes('%b') && values.some((value) => value.includes('\\c')))
  const output = isOwn
    ? { exitCode: 0, stdout: formatAll(format, values) }
    : await runUtility('printf', { ...call, args })
  if (option !== '-v') return output

  await call.context.assignShellVariable?.(variable, String(output.stdout).replace(/\0.*/s, ''))
  return { exitCode: output.exitCode }
}

/** The interpreter's `seq` uses doubles, and lacks -f. */
function seq(call: CommandCall): Output | Promise<Output> {
  const start = call.args.findLastIndex((arg) => !/^-?\d+$/.test(arg)) + 1
  const options = call.args.slice(0, start).map((arg) => `${arg}\0`)
  const match = /^(-w\0)?(?:-s\0?([^\0]+)\0)?(?:-f\0?([^\0]+)\0)?$/.exec(options.join(''))
  const texts = call.args.slice(start)
  if (match === null || texts.length === 0) return runUtility('seq', call)

  const [, isPadded, separator = '\n', format] = match
  const first = BigInt(texts.at(-3) ?? texts.at(-2) ?? 1)
  const step = BigInt(texts.length === 3 ? (texts[1] ?? 1) : 1)
  const last = BigInt(texts.at(-1) ?? 1)
  const length = (last - first) * step < 0n ? 0 : Number((last - first) / step) + 1
  if (length > MAX_SEQUENCE) throw new UnsupportedCall('seq prints over 1,000,000 numbers')

  const each =
    format ?? `%0${isPadded ? Math.max(String(texts[0]).length, String(texts.at(-1)).length) : ''}d`
  const numbers = Array.from({ length }, (_, index) => String(first + BigInt(index) * step))
  const lines = each === '%0d' ? numbers : numbers.map((number) => formatAll(each, [number]))
  return { exitCode: 0, stdout: length === 0 ? '' : `${lines.join(separator)}\n` }
}

/** The interpreter's `expr` uses doubles. */
function expr(call: CommandCall): Output | Promise<Output> {
  const [, left, operator = '', right = ''] =
    /^(-?\d+) ([-+*/%]|[<>]=?|!?=) (-?\d+)$/.exec(call.args.join(' ')) ?? []
  if (left === undefined || BigInt(right) === 0n)
    return edited('expr', (text) =>
      /\d{16}|e\+/.test(text) && call.args.some((arg) => /^[-+*/%]$/.test(arg))
        ? reject('expr', 'such a large number here')
        : text,
    )(call)

  // GNU's expr does not overflow.
  const value = compute(BigInt(left), operator === '=' ? '==' : operator, BigInt(right))
  return { exitCode: value === 0n ? 1 : 0, stdout: `${value}\n` }
}

/** The interpreter's `base64` treats decoded bytes as text. */
function base64(call: CommandCall): Output | Promise<Output> {
  const [option, ...paths] = call.args
  const [text = ''] = option === '-d' || option === '--decode' ? readInputs(call, paths) : ['?']
  if (!/^[a-z\d+/\n]*=*\n*$/i.test(text)) return runUtility('base64', call)
  return { exitCode: 0, stdout: Buffer.from(text, 'base64') }
}

/** The interpreter's `od` prints different offsets, and misreads `-tx1`. */
function od(call: CommandCall): Output | Promise<Output> {
  const options = call.args.join(' ')
  const [, path] = /^-A ?n -t ?x1(?: ([^-]\S*))?$/.exec(options) ?? [null, null]
  if (path === null) {
    const isWrong = /(?<!\S)-tx1|^(?!.*-A ?n)/.test(options)
    return isWrong ? reject('od', options || 'offsets') : runUtility('od', call)
  }

  const input = Buffer.from(readInputs(call, [path ?? '-']).join(''), 'latin1')
  const rows = input.toString('hex').match(/.{1,32}/g) ?? []
  const lines = rows.map((row, index) => {
    if (row !== rows[index - 1]) return `${row.replaceAll(/../g, ' $&')}\n`
    return row === rows[index - 2] ? '' : '*\n'
  })
  return bytes(lines.join(''))
}

function tail(call: CommandCall): Output | Promise<Output> {
  const { args, shell } = call
  const [, plus, count, path = '-'] = /^-c ?(\+?)([1-9]\d*)(?: (\S+))?$/.exec(args.join(' ')) ?? []
  if (count !== undefined)
    return bytes(
      readInputs(call, [path])
        .join('')
        .slice(plus ? Number(count) - 1 : -Number(count)),
    )
  if (!args.some((arg) => /^(-[a-z]*f|--follow)/i.test(arg))) return runUtility('tail', call)

  // `tail -f log | grep -m 1 started` ends.
  if (shell.at.use === ResultUse.OUTPUT && !args.includes('/dev/null'))
    throw new UnsupportedCall('the output of tail -f is unknown')
  return shell.idle({ isCertain: args.length === 2 && args.includes('/dev/null') })
}

/** POSIX cut prints a line without the delimiter unchanged. The interpreter's prints an empty line. */
async function cut(call: CommandCall): Promise<Output> {
  // GNU's cut counts bytes, even with -c.
  const [, first, dash, last, path] =
    /^-[bc] ?(\d*)(-?)(\d*)(?: ([^-].*))?$/.exec(call.args.join(' ')) ?? []
  if (first !== undefined) {
    const slice = (line: string): string =>
      line.replace(/\n$/, '').slice(Number(first || 1) - 1, Number(dash ? last || Infinity : first))
    return bytes(
      readInputs(call, [path ?? '-'])
        .flatMap(linesOf)
        .map((line) => `${slice(line)}\n`)
        .join(''),
    )
  }

  // The fields keep the order of the line.
  const args = call.args.map((arg) =>
    arg.replace(/(?<=^|^-s?[fc])[\d-]+(,[\d-]+)+$/, (list) =>
      list
        .split(',')
        .toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
        .join(),
    ),
  )
  const output = await runUtility('cut', { ...call, args })
  const options = { d: { type: 'string' }, f: { type: 'string' } } as const
  const { values, positionals } = parseArgs({ args: call.args, options, strict: false })
  if (values.f === undefined || 's' in values || output.exitCode !== 0) return output

  const files = positionals.map((path) => call.shell.files.read(posix.resolve(call.cwd, path)))
  const selected = linesOf(output.stdout ?? '')
  const lines = (files.length > 0 ? files : [call.stdin])
    .flatMap(linesOf)
    .map((line, index) =>
      line.includes(String(values.d ?? '\t')) ? selected[index] : line.replace(/\n?$/, '\n'),
    )
  return { exitCode: 0, stdout: lines.join('') }
}

/** Counts bytes for -c. Adds `-n -1`, with which scripts separate a response from its status code. */
function head(call: CommandCall): Output | Promise<Output> {
  const [, unit, count, path = '-'] =
    /^-(c|n(?= ?-)) ?(-?[1-9]\d*)(?: (\S+))?$/.exec(call.args.join(' ')) ?? []
  if (unit === undefined) return runUtility('head', call)

  const text = readInputs(call, [path]).join('')
  return bytes(
    unit === 'c' ? text.slice(0, Number(count)) : linesOf(text).slice(0, Number(count)).join(''),
  )
}

function bytes(text: string): Output {
  return { exitCode: 0, stdout: Buffer.from(text, 'latin1') }
}

function describeSystem(name: string, { args }: CommandCall): Output {
  const command = [name, ...args].join(' ')
  const fact = SYSTEM_FACTS[command]
  if (fact === undefined) throw new UnsupportedCall(`${command} is not supported`)
  return { exitCode: 0, stdout: `${fact}\n` }
}

function envsubst({ args: [format], env, stdin }: CommandCall): Output {
  if (format?.startsWith('-')) throw new UnsupportedCall(`envsubst ${format} is not supported`)

  const stdout = String(stdin).replaceAll(/\$(?:[a-z_]\w*|\{[a-z_]\w*\})/gi, (reference) => {
    const name = reference.replaceAll(/\W/g, '')
    if (format !== undefined && !format.split(/\W/).includes(name)) return reference
    return Object.hasOwn(env, name) ? (env[name] ?? '') : ''
  })
  return { exitCode: 0, stdout }
}
