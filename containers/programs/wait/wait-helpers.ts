// The programs with which scripts wait for a server.
import { isIP } from 'node:net'
import { UnsupportedCall, type ContainerProgram, type ProgramCall } from '../../model/program.ts'
import { Flags } from '../flags.ts'
import { basicAuthorization, parseUrl, transfer, type Request } from '../http/transfer.ts'
import { isListening, parseAddress } from '../network.ts'
import { defineProgram, ProgramExit, unsupported } from '../outcome.ts'

const TIMED_OUT = 124
const POLL_MS = 200

export const netcat: ContainerProgram = defineProgram((call) => {
  const flags = new Flags(call.args, {
    program: 'nc',
    options: 'z verbose|v wait|w= q= i= N n 4 send-only',
  })
  const [host, port, other] = flags.positionals
  if (host === undefined) throw flags.usageError('expected a host and a port')
  if (other !== undefined || /\D/.test(port ?? ''))
    throw unsupported('nc with several ports or a service name')

  // BusyBox also accepts host:port.
  const address = port === undefined ? parseAddress(host, 0) : { host, port: Number(port) }
  if (flags.has('n') && isIP(address.host) === 0) throw flags.usageError('-n needs an IP address')

  const input = flags.has('z') ? '' : call.stdin.toString().trim()
  const { kind } = call.resolve(address)
  if (kind === 'zookeeper' && input === 'ruok') call.stdout('imok')
  else if (kind !== 'closed' && input !== '') throw unsupported('sending data with nc')

  const isOpen = isListening(call, address)
  if (flags.has('verbose')) {
    const result = isOpen ? 'succeeded! The port is open.' : 'failed: Connection refused'
    call.stderr(`Connection to ${address.host} ${address.port} port [tcp/*] ${result}\n`)
  }
  return Promise.resolve(isOpen ? 0 : 1)
})

/** Unless it is strict, wait-for-it runs its command after a timeout too. */
export const waitForIt: ContainerProgram = defineProgram(async (call) => {
  const [args, command] = splitCommand(call.args)
  const flags = new Flags(args, {
    program: 'wait-for-it',
    options: 'host|h= port|p= timeout|t= strict|s quiet|q',
  })
  const target =
    flags.positionals.at(-1) ?? `${flags.value('host') ?? ''}:${flags.value('port') ?? ''}`
  if (!/^.+:\d+$/.test(target)) throw flags.usageError('expected a host and a port')

  const timeoutMs = flags.durationMs('timeout') ?? 15_000
  const error = await awaitReady(call, target, timeoutMs, () => isReady(call, target))
  if (error !== null) {
    call.stderr(`${error.message}\n`)
    if (flags.has('strict') || command.length === 0) return TIMED_OUT
  }
  return runCommand(call, command)
})

export const waitFor: ContainerProgram = defineProgram(async (call) => {
  const [args, command] = splitCommand(call.args)
  const flags = new Flags(args, { program: 'wait-for', options: 'timeout|t= quiet|q' })
  if (!flags.positionals.every((target) => target.includes(':')))
    throw unsupported('this form of wait-for')

  await waitForAll(call, flags.positionals, flags.durationMs('timeout') ?? 15_000)
  return runCommand(call, command)
})

/** The helper in Bitnami's images. */
export const waitForPort: ContainerProgram = defineProgram(async (call) => {
  const flags = new Flags(call.args, {
    program: 'wait-for-port',
    options: 'host|h= state|s= timeout|t=',
    isGo: true,
  })
  if ((flags.value('state') ?? 'inuse') !== 'inuse') throw unsupported('waiting for a free port')

  const target = `${flags.value('host') ?? 'localhost'}:${flags.positionals[0] ?? ''}`
  await waitForAll(call, [target], flags.durationMs('timeout') ?? 30_000)
  return 0
})

export const dockerize: ContainerProgram = defineProgram(async (call) => {
  // Every supported option has a value, and the command starts at the first other word.
  const command = [...call.args]
  const args: string[] = []
  while (command[0]?.startsWith('-')) {
    const [option = '', ...value] = command.splice(0, /=|^--$/.test(command[0]) ? 1 : 2)
    args.push(option.replace(/^--?/, '--'), ...value)
  }
  const flags = new Flags(args, {
    program: 'dockerize',
    options: 'wait= timeout= wait-retry-interval=',
  })

  const targets = flags.values('wait').map((target) => target.replace(/^tcp[46]?:\/\//, ''))
  await waitForAll(call, targets, parseDurationMs(flags.value('timeout') ?? '10s'))
  return runCommand(call, command)
})

/** A target is `host:port` or a URL. Throws `ProgramExit` after a timeout. */
export async function waitForAll(
  call: ProgramCall,
  targets: readonly string[],
  timeoutMs: number,
  options: Pick<Request, 'headers' | 'tls'> = {},
): Promise<void> {
  for (const target of targets) {
    const error = await awaitReady(call, target, timeoutMs, () => isReady(call, target, options))
    if (error !== null) throw error
  }
}

/** Returns the error of a timeout, or null. A timeout of 0 never expires. */
export async function awaitReady(
  call: ProgramCall,
  subject: string,
  timeoutMs: number,
  probe: () => Promise<boolean>,
): Promise<ProgramExit | null> {
  // An init script's servers are ready before it reaches them, so it needs only one probe.
  const stepMs = call.serversMayStart === true ? POLL_MS : timeoutMs

  const limitMs = timeoutMs || Infinity
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs += stepMs) {
    if (await probe()) return null

    call.signal.throwIfAborted()
    if (stepMs === 0) throw new UnsupportedCall(`the wait for ${subject} would never end`)
    await call.sleep(stepMs)
  }
  return new ProgramExit(1, `Error: timeout while waiting for ${subject}`)
}

/** Parses a Go duration such as `1m30s`, or seconds. */
export function parseDurationMs(text: string): number {
  const unitsMs: Readonly<Record<string, number>> = { ms: 1, m: 60_000, h: 3_600_000 }
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|[smh]|$)/g)]
  if (parts.length === 0) throw new ProgramExit(2, `Error: invalid timeout "${text}"`)
  return parts.reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 1000),
    0,
  )
}

async function isReady(
  call: ProgramCall,
  target: string,
  { headers, tls }: Pick<Request, 'headers' | 'tls'> = {},
): Promise<boolean> {
  if (!target.includes('://')) return isListening(call, parseAddress(target, 0))

  const url = parseUrl(target)
  if (url === null) return false
  const request = {
    url,
    method: 'GET',
    headers: { ...basicAuthorization(url), ...headers },
    tls,
    isProbe: true,
  }
  const result = await transfer(call, request, {})
  return 'status' in result && result.status < 400
}

function splitCommand(args: readonly string[]): [readonly string[], readonly string[]] {
  const at = args.indexOf('--')
  return at < 0 ? [args, []] : [args.slice(0, at), args.slice(at + 1)]
}

function runCommand(call: ProgramCall, command: readonly string[]): Promise<number> {
  return command.length === 0 ? Promise.resolve(0) : call.exec(command)
}
