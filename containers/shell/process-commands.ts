// The commands that start other commands, or wait.
import { posix } from 'node:path'
import { UnsupportedCall } from '../model/program.ts'
import {
  aliases,
  FAILURE,
  SUCCESS,
  type CommandCall,
  type Output,
  type ShellCommands,
} from './command.ts'
import { xargs } from './xargs.ts'

const UNIT_MS: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 }
const SHELL_OPTION = /^([-+][abCceEfhilmnosTuvx]*|--(|login|noediting|noprofile|norc|verbose))$/

export const PROCESS_COMMANDS: ShellCommands = {
  ...aliases('sh bash ash dash', startShell),
  ...aliases('nohup setsid stdbuf tini dumb-init sudo busybox', (call) => runOperands(call, 0)),
  ...aliases('gosu su-exec', (call) => runOperands(call, 1)),
  env,
  sleep,
  xargs,
  __eval: ({ args, context, shell }) => shell.load(args.join(' '), Number(context.env.get('?'))),
  __source: async ({ args: [name = '', ...args], context, cwd, shell }) => {
    const file = posix.resolve(cwd, name)
    const isAbsent = shell.files.isKnownAbsent(file) && !(await shell.files.exists(file))
    if (isAbsent)
      return { ...(await shell.load('false', 0)), stderr: `bash: ${name}: no such file\n` }

    return shell.load(shell.readScript(file), Number(context.env.get('?')), { file, args })
  },
  __idle: ({ shell }) => shell.idle(),
  __repeat: ({ shell }) => {
    shell.options.warn('this endless loop ran only once')
    return shell.idle()
  },
  __stop: ({ args }) => {
    throw new UnsupportedCall(args.join(' '))
  },
}

async function startShell(call: CommandCall): Promise<Output> {
  const { shell, cwd, stdin } = call
  const operands = [...call.args]
  const flags: string[] = []
  while (/^[-+]/.test(operands[0] ?? '')) {
    const option = operands.shift() ?? ''
    if (!SHELL_OPTION.test(option))
      throw new UnsupportedCall(`the shell's option ${option} is not supported`)

    for (const letter of option.startsWith('--') ? '' : option.slice(1)) {
      flags.push(option.charAt(0) + letter, ...(letter === 'o' ? operands.splice(0, 1) : []))
    }
  }

  const process = {
    ...call,
    file: null,
    name: 'sh',
    flags: flags.filter((flag) => !/^-[cilsxv]$/.test(flag)),
  }
  const [first, ...rest] = operands
  if (first === undefined || flags.includes('-s')) {
    return shell.interpret({ ...process, text: String(stdin), args: operands, stdin: Buffer.of() })
  }
  if (flags.includes('-c')) {
    return shell.interpret({ ...process, text: first, name: rest[0] ?? 'sh', args: rest.slice(1) })
  }

  const file = posix.resolve(cwd, first)
  const isImageProgram = !shell.files.has(file) || shell.isImageProgram(file)
  if (isImageProgram) return shell.spawn(operands, call)
  return shell.interpret({
    ...process,
    text: shell.readScript(file),
    file,
    name: first,
    args: rest,
  })
}

/** Runs the command that follows a wrapper's options and its own operands. */
export function runOperands(call: CommandCall, ownOperands: number): Promise<Output> {
  const { args, shell } = call
  const start = args.findIndex(
    (arg, at) => !arg.startsWith('-') && !/^-[sku]$/.test(args[at - 1] ?? ''),
  )
  return shell.spawn(args.slice(start + ownOperands), call)
}

function env(call: CommandCall): Output | Promise<Output> {
  const words = [...call.args]
  const variables = new Map(Object.entries(call.env))
  while (/^-|=/.test(words[0] ?? '')) {
    const [name = '', value = ''] = (words.shift() ?? '').split(/=(.*)/s)
    if (name === '-i') variables.clear()
    else if (name === '-u') variables.delete(words.shift() ?? '')
    else if (name.startsWith('-')) throw new UnsupportedCall(`env ${name} is not supported`)
    else variables.set(name, value)
  }

  if (words.length > 0)
    return call.shell.spawn(words, { ...call, env: Object.fromEntries(variables) })
  return { exitCode: 0, stdout: [...variables].map((entry) => `${entry.join('=')}\n`).join('') }
}

async function sleep({ args: [duration = ''], shell }: CommandCall): Promise<Output> {
  if (/^inf(inity)?$/i.test(duration)) return shell.idle({ isCertain: true })

  const [, amount, unit = ''] = /^(\d*\.?\d+)([smhd]?)$/.exec(duration) ?? []
  if (amount === undefined) return { ...FAILURE, stderr: `sleep: invalid duration "${duration}"\n` }

  await shell.options.sleep(Number(amount) * (UNIT_MS[unit] ?? 1000))
  return SUCCESS
}
