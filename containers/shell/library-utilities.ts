// Runs the interpreter's own utilities, and stops where they would differ from the real ones.
import { isUtf8 } from 'node:buffer'
import { posix } from 'node:path'
import { Bash } from 'just-bash/browser'
import { UnsupportedCall } from '../model/program.ts'
import type { CommandCall, Output, ShellCommand } from './command.ts'

/** A variable that marks a command as one that must not be rewritten. */
export const UTILITY_MARK = '__utility'

/** The real utility would fail too. Any other error may be a feature that the interpreter lacks. */
const GENUINE_ERROR = /No such file|File exists|Is a directory/i
/** A command, the characters in its input, and a text that it should treat in the same way. */
const MISHANDLED_CHARACTERS: readonly (readonly [RegExp, RegExp, string])[] = [
  [/^awk (?!.*(\\[rs]|:space:))/s, /\r/g, '\uE000'],
  [/^awk .*toupper/s, /ß/g, '\uE000'],
  [/^awk .*(\\[wWb]|:(alpha|alnum):)/s, /(?![\0-\x7f])\p{L}/gu, 'Q'],
]
/** The interpreter decodes output again if all characters are below 256. This mark prevents it. */
export const TEXT_MARK = '\uE001'
const FINAL_MARK = new RegExp(`${TEXT_MARK}$`)

/** Stops the script if the result may differ from the real utility's. */
export async function runUtility(name: string, call: CommandCall): Promise<Output> {
  const command = `${name} ${call.args.join(' ')}`

  // A character does no harm if the result is the same with one that the interpreter handles.
  for (const [pattern, characters, substitute] of MISHANDLED_CHARACTERS) {
    const inputs = pattern.test(command) ? await readOperands(call) : new Map<string, string>()
    const [character] = [...inputs.values()].join('').match(characters) ?? []
    if (character === undefined) continue

    const replace = (text: string): string => text.replaceAll(characters, substitute)
    const replaced = new Map([...inputs].map(([path, text]) => [path, replace(text)]))
    if (replace(await tryOut(name, call, inputs)) !== replace(await tryOut(name, call, replaced)))
      reject(name, `the character ${JSON.stringify(character)} in this input`)
  }
  return execute(name, call)
}

/** The standard input, and the files that the arguments name, by absolute path. */
export async function readOperands(call: CommandCall): Promise<Map<string, string>> {
  const { files } = call.shell
  const inputs = new Map([['/dev/stdin', String(call.stdin)]])
  for (const path of call.args.map((arg) => posix.resolve(call.cwd, arg))) {
    if (!inputs.has(path) && files.has(path) && (await files.stat(path)).isFile)
      inputs.set(path, String(files.read(path)))
  }
  return inputs
}

/** Runs a utility on a file system of its own. Returns its exit code, output and files. */
async function tryOut(
  name: string,
  { args, env, cwd }: CommandCall,
  inputs: ReadonlyMap<string, string>,
): Promise<string> {
  const bash = new Bash({ files: Object.fromEntries(inputs), env, cwd, defenseInDepth: false })
  const existing = new Set(bash.fs.getAllPaths())
  const options = { args: [...args], stdin: inputs.get('/dev/stdin') ?? '' }
  const { exitCode, stdout } = await bash.exec(`/usr/bin/${name}`, options)

  const written = bash.fs.getAllPaths().filter((path) => !existing.has(path))
  const contents = await Promise.all(written.map((path) => bash.readFile(path).catch(() => '')))
  return [exitCode, stdout, ...contents].join('\0')
}

async function execute(
  name: string,
  { args, env, cwd, stdin, context }: CommandCall,
): Promise<Output> {
  // The interpreter's versions bypass the checks in `ScriptFiles`.
  for (const path of /^(cp|mv|ln|ls|find|stat)$/.test(name) ? args : []) {
    if (!path.startsWith('-')) await context.fs.exists(posix.resolve(cwd, path))
  }

  const script = `${UTILITY_MARK}= ${name}; status=$?; echo -n ${TEXT_MARK}; exit $status`
  const result = await context.exec?.(script, {
    args: [...args],
    env: { ...env, PATH: '/usr/bin' },
    replaceEnv: true,
    cwd,
    stdin: stdin.toString('latin1'),
    stdinKind: 'bytes',
  })

  const { exitCode = 1, stderr = '' } = result ?? {}
  const stdout = result?.stdout.replace(FINAL_MARK, '') ?? ''
  if (exitCode !== 0 && stderr !== '' && !GENUINE_ERROR.test(stderr)) {
    throw new UnsupportedCall(`Kafkette's ${name} failed: ${stderr.split('\n')[0]}`)
  }
  if (!isUtf8(stdin) && /[^\0-\x7f]/.test(stdout)) reject(name, 'input that is not UTF-8')
  return { exitCode, stdout, stderr }
}

/** Runs the interpreter's utility, and corrects its output. */
export function edited(
  name: string,
  edit: (stdout: string, call: CommandCall) => string,
): ShellCommand {
  return async (call) => {
    const output = await runUtility(name, call)
    return { ...output, stdout: edit(String(output.stdout), call) }
  }
}

export function reject(name: string, feature: string): never {
  throw new UnsupportedCall(`Kafkette's ${name} does not support ${feature}`)
}
