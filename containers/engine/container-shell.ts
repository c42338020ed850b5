// Runs a process in a running container, with the shell and the programs of an init script.
import { setTimeout as delay } from 'node:timers/promises'
import {
  IMAGE_COMMANDS,
  lookupCommands,
  serverCommands,
  type OnLauncher,
} from '../init/image-commands.ts'
import { ProgramCalls } from '../init/program-calls.ts'
import { reachableText } from '../init/reachable-text.ts'
import { changesSecurity, ScriptReport } from '../init/script-report.ts'
import { locate, printable } from '../shell/location.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { UnsupportedCall } from '../model/program.ts'
import type { CommandCall, Output, ProcessOptions } from '../shell/command.ts'
import type { ScriptFiles } from '../shell/script-files.ts'
import { Shell, type ShellOutcome } from '../shell/shell.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'
import { RunningServers } from './running-servers.ts'
import { socat } from './socat.ts'

/** A container polls for its starter script, and a test library for the server's port. */
const MAX_POLL_MS = 20
const POLLING_SLEEP_MS = 100
/** A script that looks for a missing file before this many sleeps in a row is waiting for it. */
const MAX_FILE_WAITS = 3
const SOCKET_TABLE = '/proc/net/tcp'

export interface ProcessRequest extends ProcessOptions {
  readonly words: readonly string[]
  readonly write: NonNullable<ProcessOptions['write']>
  /** Ends the process. */
  readonly signal: AbortSignal
  /** Set for the container's own command, which alone may start a server. */
  readonly launch?: OnLauncher
  /** Called before each sleep, and each time that a program looks for a server. */
  readonly onBlock?: () => void
}

export type ProcessResult =
  | { readonly kind: 'exited'; readonly exitCode: number }
  /** The process would block until it is killed. */
  | { readonly kind: 'idle' }
  | { readonly kind: 'aborted' }
  /** The process needs something that Kafkette cannot run. */
  | { readonly kind: 'unsupported'; readonly reason: string; readonly concernsSecurity: boolean }

export async function runProcess(
  container: Container,
  context: EngineContext,
  request: ProcessRequest,
): Promise<ProcessResult> {
  const { spec } = container
  const { words, write, signal, launch, onBlock } = request
  const report = new ScriptReport()
  const servers = new RunningServers(container, context.network, {
    signal,
    isMain: launch !== undefined,
    onLookup: onBlock,
  })
  const calls = new ProgramCalls({ service: spec, servers, report })
  const [files, programs] = await Promise.all([container.files(), context.options.programs()])
  await files.exchangeVolumes()
  await files.upload(SOCKET_TABLE, Buffer.from(socketTable(container, servers)))

  let hasLaunched = false
  const findAwaitedFile =
    container.isService && launch !== undefined ? watchBindMounts(spec, files) : null
  const shell: Shell = new Shell({
    service: spec,
    isServer: true,
    files,
    commands: {
      ...IMAGE_COMMANDS,
      ...lookupCommands(context.network.neighboursOf(container).map((each) => each.spec)),
      ...serverCommands((call, launcher) => {
        if (launch === undefined) throw new UnsupportedCall('exec cannot start a server')
        launch(call, launcher)
        hasLaunched = true
      }),
      ...calls.commandsFor(programs),
      hostname: (call) => hostname(container, call),
      socat: (call) => socat(container, call),
    },
    sleep: async (delayMs) => {
      onBlock?.()
      // The shell finishes a background job before it continues, so this job would wait forever.
      if (launch !== undefined && !hasLaunched && shell.jobs.isInJob)
        shell.stop('a background job waits before the server has started; start the server first')

      const awaited = findAwaitedFile?.() ?? null
      if (awaited !== null)
        shell.stop(`it waits for ${awaited}, but no container can write to a bind mount`)

      await sleep(container, delayMs, shell.signal)
    },
    warn: (text) => {
      const line = `warning: ${printable(locate(shell.at, text))}`
      write({ stderr: `kafkette: ${line}\n` })
      context.tell(container, line)
    },
    onStep: () => {
      if (signal.aborted) abort()
    },
  })

  const abort = (): void => shell.stop('it was killed')
  signal.addEventListener('abort', abort)
  const outcome = await shell
    .run(words, launch === undefined ? 'exec' : 'command', {
      ...request,
      // The interpreter reports an error when it leaves a command that blocks.
      write: (output) => {
        if (!shell.signal.aborted) write(output)
      },
    })
    .finally(() => signal.removeEventListener('abort', abort))
  if (signal.aborted) return { kind: 'aborted' }
  await files.exchangeVolumes()
  if (outcome.kind === 'exited') write(outcome)

  return resultOf(outcome, shell, spec, words)
}

function resultOf(
  outcome: ShellOutcome,
  shell: Shell,
  spec: ContainerSpec,
  words: readonly string[],
): ProcessResult {
  const reason = findGap(outcome, shell.skippedProgram)
  if (reason === null) return outcome.kind === 'exited' ? outcome : { kind: 'idle' }

  const concernsSecurity =
    (outcome.kind === 'stopped' && outcome.concernsSecurity) ||
    changesSecurity(reachableText({ ...spec, files: shell.files.snapshot() }, words))
  return { kind: 'unsupported', reason: printable(reason), concernsSecurity }
}

/** Returns why a part of the process did not run, or null if all of it ran. */
function findGap(outcome: ShellOutcome, skippedProgram: string | null): string | null {
  if (outcome.kind === 'stopped') return locate(outcome.at, outcome.reason)
  return skippedProgram === null ? null : `its result is unknown without ${skippedProgram}`
}

/** Other containers may use a volume meanwhile. The script stays asleep while its container is paused. */
async function sleep(container: Container, delayMs: number, signal: AbortSignal): Promise<void> {
  const files = await container.files()
  const realMs = delayMs <= POLLING_SLEEP_MS ? Math.min(delayMs, MAX_POLL_MS) : delayMs

  await files.exchangeVolumes()
  await delay(realMs, undefined, { signal }).catch(() => undefined)
  await container.lifecycle.leaves('paused')
  await files.exchangeVolumes()
}

/** Call the result at each sleep. It returns a file of a bind mount that the script keeps missing, or null. */
function watchBindMounts({ files }: ContainerSpec, { missed }: ScriptFiles): () => string | null {
  let waits = 0
  return () => {
    const found = [...missed].find((path) => {
      const mount = files.mountOf(path)
      return mount !== null && mount.volume === undefined
    })
    missed.clear()
    waits = found === undefined ? 0 : waits + 1
    return waits >= MAX_FILE_WAITS ? (found ?? null) : null
  }
}

function hostname({ address, spec }: Container, { args }: CommandCall): Output {
  const isAddress = args.some((arg) => /^(-[iI]|--ip-address|--all-ip-addresses)$/.test(arg))
  return { exitCode: 0, stdout: `${isAddress ? address : spec.hostname}\n` }
}

/** Test libraries read this file of Linux to see whether a published port is open in the container. */
function socketTable({ spec }: Container, servers: RunningServers): string {
  const open = spec.ports
    .map(({ target: port }) => ({ host: 'localhost', port }))
    .filter((address) => servers.isOpen(address))
  const rows = open.map(({ port }, index) => {
    const hex = port.toString(16).toUpperCase().padStart(4, '0')
    return `   ${index}: 00000000:${hex} 00000000:0000 0A\n`
  })
  return `  sl  local_address rem_address   st\n${rows.join('')}`
}
