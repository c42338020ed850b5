// Text and file utilities. Nearly all are the interpreter's own.
import { randomUUID } from 'node:crypto'
import { posix } from 'node:path'
import { parseArgs } from 'node:util'
import { UnsupportedCall } from '../model/program.ts'
import {
  aliases,
  joinOutputs,
  SUCCESS,
  type Call,
  type Output,
  type ShellCommands,
} from './command.ts'
import { ResultUse } from './result-use.ts'

/** A variable that marks a command as one that must not be rewritten. */
export const UTILITY_MARK = '__utility'

const NAMES = `base64 basename cat column comm cp date diff dirname echo egrep expr false
  fgrep find fold join ln ls md5sum mkdir mktemp mv nl od paste printenv printf pwd
  readlink rev rm rmdir seq sha1sum sha256sum sort stat tac tee test touch tr true uniq wc which`.split(
  /\s+/,
)
/** The real utility would fail too. Any other error may be a feature that the interpreter lacks. */
const GENUINE_ERROR =
  /No such file|File exists|Is a directory|^jq: .*(JSON|Cannot (index|iterate))/i
/** The interpreter accepts these features, but its results differ from the real utility's. */
const WRONG_RESULTS: Readonly<Record<string, RegExp>> = {
  jq: /\bwalk(?=\()|@(sh|csv)\b/,
  sed: /(?<!\\)\\[ULul](?=[&\\])/,
}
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
const SUBSTITUTION = /(?<![a-z])(s([/|#,@:!~])(?:\\.|(?!\2)[^\\])*\2)((?:\\.|(?!\2)[^\\])*)/g
const AWK_SEPARATOR = /(?<=^-F|^FS=|\bFS *= *")[.|*+?$([](?="|$)/
const AWK_FORMAT = /(\bs?printf\s*\(?\s*)("(?:\\.|[^"\\])*")/g
const AWK_REPLACEMENT = /(\bg?sub\s*\(\s*([/"])(?:\\.|(?!\2)[^\\])*\2\s*,\s*)("(?:\\.|[^"\\])*")/g
const SYSTEM_MARK = '__system '

export const UTILITIES: ShellCommands = {
  ...Object.fromEntries(NAMES.map((name) => [name, (call: Call) => runUtility(name, call)])),
  // There are no permissions, resource limits or terminal.
  ...aliases('chmod chown chgrp umask ulimit sync disown clear tput', () => SUCCESS),
  dos2unix: (call) => runUtility('sed', { ...call, args: ['-i', 's/\r$//', ...call.args] }),
  realpath: (call) => runUtility('readlink', { ...call, args: ['-f', ...call.args] }),
  hostname: ({ shell }) => ({ exitCode: 0, stdout: `${shell.options.service.hostname}\n` }),
  ...Object.fromEntries(
    ['id', 'uname', 'whoami'].map((name) => [name, (call: Call) => describeSystem(name, call)]),
  ),
  uuidgen: () => ({ exitCode: 0, stdout: `${randomUUID()}\n` }),
  grep,
  jq,
  awk,
  cut,
  envsubst,
  head,
  sed,
  tail,
}

async function runUtility(name: string, { args, env, cwd, stdin, context }: Call): Promise<Output> {
  const wrong = WRONG_RESULTS[name]?.exec(args.join(' '))
  if (wrong) throw new UnsupportedCall(`Kafkette's ${name} does not support ${wrong[0]}`)

  // The interpreter's versions bypass the checks in `ScriptFiles`.
  for (const path of /^(cp|mv|ln|ls|find|stat)$/.test(name) ? args : []) {
    if (!path.startsWith('-')) await context.fs.exists(posix.resolve(cwd, path))
  }

  const [option, variable = '', ...rest] = args
  const isAssignment = name === 'printf' && option === '-v'
  const result = await context.exec?.(`${UTILITY_MARK}= ${name}`, {
    args: isAssignment ? rest : [...args],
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
  if (!isAssignment) return { exitCode, stdout, stderr }

  await context.assignShellVariable?.(variable, stdout)
  return { exitCode, stderr }
}

/** The interpreter has no `system()`. Where its result is unused, the commands can run afterwards. */
async function awk(call: Call): Promise<Output> {
  const args = call.args
    // A separator of one character is not a regular expression.
    .map((arg, at) =>
      call.args[at - 1] === '-F'
        ? arg.replace(/^[.|*+?$([]$/, '[$&]')
        : arg.replace(AWK_SEPARATOR, '[$&]'),
    )
    .map(keepAwkBackslashes)
    .map((arg) => arg.replaceAll(/(?<=[{;\n]\s*)system *\(/g, `print "${SYSTEM_MARK}" (`))
  const { exitCode, stdout = '', stderr } = await runUtility('awk', { ...call, args })

  const outputs: Partial<Output>[] = [{ stderr }]
  for (const line of linesOf(stdout)) {
    const words = ['sh', '-c', line.slice(SYSTEM_MARK.length)]
    outputs.push(
      line.startsWith(SYSTEM_MARK) ? await call.shell.spawn(words, call) : { stdout: line },
    )
  }
  return joinOutputs(outputs, exitCode)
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

function tail(call: Call): Output | Promise<Output> {
  const { args, shell } = call
  if (!args.some((arg) => /^(-[a-z]*f|--follow)/i.test(arg))) return runUtility('tail', call)

  // `tail -f log | grep -m 1 started` ends.
  if (shell.at.use === ResultUse.OUTPUT && !args.includes('/dev/null'))
    throw new UnsupportedCall('the output of tail -f is unknown')
  return shell.idle({ isCertain: args.length === 2 && args.includes('/dev/null') })
}

/** POSIX cut prints a line without the delimiter unchanged. The interpreter's prints an empty line. */
async function cut(call: Call): Promise<Output> {
  const output = await runUtility('cut', call)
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

/** The interpreter's grep lacks -s, which only hides errors. */
function grep(call: Call): Promise<Output> {
  const args = call.args
    .filter((arg) => arg !== '-s')
    .map((arg) => arg.replace(/^(-[qiFExw]*)s(?=[qiFExw]*$)/, '$1'))
  return runUtility('grep', { ...call, args })
}

/** In the interpreter's jq, -j does not imply -r, and the formats need a string. */
function jq(call: Call): Promise<Output> {
  const args = call.args.map((arg) =>
    arg.replace(/^-[a-z]*j/, '$&r').replaceAll(/@(base64|text|uri)\b(?! *")/g, '(tostring | $&)'),
  )
  return runUtility('jq', { ...call, args })
}

/** Adds `head -n -1`, with which scripts separate a response from its status code. */
function head(call: Call): Output | Promise<Output> {
  const [, unit, count] = /^-([nc]) ?-([1-9]\d*)$/.exec(call.args.join(' ')) ?? []
  if (unit === undefined) return runUtility('head', call)

  const end = -Number(count)
  return {
    exitCode: 0,
    stdout: unit === 'c' ? call.stdin.subarray(0, end) : linesOf(call.stdin).slice(0, end).join(''),
  }
}

/** The interpreter unescapes a replacement twice, which breaks `s/"/\\"/g`. */
function sed(call: Call): Promise<Output> {
  const args = call.args.map((arg) =>
    arg.replaceAll(
      SUBSTITUTION,
      (_, start: string, __, replacement: string) => start + replacement.replaceAll('\\\\', '$&$&'),
    ),
  )
  return runUtility('sed', { ...call, args })
}

function describeSystem(name: string, { args }: Call): Output {
  const command = [name, ...args].join(' ')
  const fact = SYSTEM_FACTS[command]
  if (fact === undefined) throw new UnsupportedCall(`${command} is not supported`)
  return { exitCode: 0, stdout: `${fact}\n` }
}

function linesOf(data: string | Buffer): string[] {
  return String(data).match(/[^\n]*\n|[^\n]+/g) ?? []
}

function envsubst({ args: [format], env, stdin }: Call): Output {
  if (format?.startsWith('-')) throw new UnsupportedCall(`envsubst ${format} is not supported`)

  const stdout = String(stdin).replaceAll(/\$(?:[a-z_]\w*|\{[a-z_]\w*\})/gi, (reference) => {
    const name = reference.replaceAll(/\W/g, '')
    if (format !== undefined && !format.split(/\W/).includes(name)) return reference
    return Object.hasOwn(env, name) ? (env[name] ?? '') : ''
  })
  return { exitCode: 0, stdout }
}
