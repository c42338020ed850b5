// The life cycle that `start` and `compose` share: in the foreground, around a command, or detached.
import { basename } from 'node:path'
import { Option, type Command } from 'commander'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { colors } from '../../src/real/colors.ts'
import type { Announcement, DetachedCluster } from '../../src/real/detached-cluster.ts'
import { INTERRUPTED, listenForShutdown, REPEAT_GRACE_MS, type StopRequest } from '../shutdown.ts'
import { DEFAULT_NAME, nameOption } from './detach-flags.ts'
import { serveDiagnosisRequests, type Diagnosable } from './diagnosis-requests.ts'
import { OutputOption } from '../output-option.ts'

export interface ServeFlags {
  readonly json?: boolean
  readonly detach?: boolean
  readonly name?: string
  readonly readyFile?: string
  /** With it, `--json` selects the format of the report that follows the command. */
  readonly upgradeCheck?: boolean
  /** Marks the process that `--detach` starts. */
  readonly detachedProcess?: boolean
  /** Marks the process of a KafkaContainer that runs in a test. */
  readonly diagnosisRequests?: boolean
  /** Marks the process of the Java package's `@EmbeddedKafkette`. */
  readonly embeddedKafka?: boolean
}

export interface CommandResult {
  readonly exitCode: number
  readonly isInterrupted: boolean
}

/** Servers that are ready for clients. */
export interface ReadyService extends Announcement, Diagnosable {
  /** Variables that a command gets, but that are never written to a file or printed. */
  readonly secretEnv?: Readonly<Record<string, string>>
  /** Resolves if the servers end by themselves. */
  readonly failure: Promise<Error>
  /** Runs between the command's exit and `stop`, and returns the exit code. */
  readonly afterCommand?: (result: CommandResult) => Promise<number>
}

/** Must leave nothing running if it rejects, which it does when the signal aborts. */
type StartService = (signal: AbortSignal) => Promise<ReadyService>

export function addServeOptions(command: Command): Command {
  return command
    .option(
      '--json',
      'print one line of JSON when ready; exit when a pipe on standard input closes',
    )
    .addOption(
      new OutputOption(
        '--ready-file <path>',
        'write that JSON to this file when ready, and remove it on exit',
        'ready',
      ),
    )
    .option('--detach', 'return when ready, and keep running until "kafkette stop"')
    .addOption(nameOption())
    .addOption(new Option('--detached-process').hideHelp())
    .addOption(new Option('--diagnosis-requests').hideHelp())
    .addOption(new Option('--embedded-kafka').hideHelp())
}

/** Runs a service until it is told to stop or, if there is a command, until that exits. */
export async function serve(
  flags: ServeFlags,
  command: readonly string[],
  start: StartService,
): Promise<void> {
  checkFlags(flags, command)
  const { json = false, name = DEFAULT_NAME } = flags
  if (flags.detach === true && flags.detachedProcess !== true) {
    return (await import('./detach.ts')).detach(name, json)
  }
  // An immediate exit would kill the command while it is shutting down.
  const repeatGraceMs = command.length > 0 ? REPEAT_GRACE_MS : 0
  const stop = listenForShutdown({ stopsOnStdinEnd: json && command.length === 0, repeatGraceMs })
  try {
    const detached = flags.detach ? (await import('./detach.ts')).claim(name, stop) : null
    const readyFile =
      flags.readyFile === undefined
        ? null
        : new (await import('./ready-file.ts')).ReadyFile(flags.readyFile)
    const service = await start(stop.signal).catch((error: unknown) => {
      if (stop.signal.aborted) return null
      throw error
    })
    if (service === null) return
    try {
      readyFile?.write(service.ready)
      if (flags.diagnosisRequests === true) serveDiagnosisRequests(service)
      if (command.length > 0) await runCommand(command, service, stop, json)
      else await runUntilShutdown(service, stop, json, detached)
    } finally {
      readyFile?.remove()
      await service.stop()
    }
    if (command.length === 0 && !json) process.stdout.write('stopped\n')
    detached?.forget()
  } finally {
    stop.release()
  }
}

function checkFlags(
  { json, detach, name, upgradeCheck }: ServeFlags,
  [file]: readonly string[],
): void {
  if (name !== undefined && detach !== true) throw new ConfigError('--name requires --detach')
  if (file === undefined && upgradeCheck === true) {
    throw new ConfigError(
      '--upgrade-check requires a command, such as "-- npm test"; without one, use GET /upgrade-check of the control API',
    )
  }
  if (file === undefined) return
  if (json === true && upgradeCheck !== true) {
    throw new ConfigError(
      '--json cannot be used with a command, which reads KAFKA_BOOTSTRAP_SERVERS',
    )
  }
  if (detach === true) throw new ConfigError('--detach cannot be used with a command')
}

async function runUntilShutdown(
  { ready, env, banner, failure }: ReadyService,
  stop: StopRequest,
  isJson: boolean,
  detached: DetachedCluster | null,
): Promise<void> {
  if (detached !== null) {
    detached.announce({ ready, env, banner })
    // The callback ignores a closed channel.
    process.send?.('ready', () => undefined)
  } else if (isJson) process.stdout.write(`${JSON.stringify(ready)}\n`)
  else process.stdout.write(`${banner}\n${colors.dim('Press Ctrl-C to stop.')}\n`)
  const reason = await Promise.race([stop.requested, failure])
  if (typeof reason !== 'string') throw reason
  if (!isJson) process.stdout.write(colors.dim(`stopping (${reason}) ...\n`))
}

/** The command owns standard output and the exit code, unless a report follows it. */
async function runCommand(
  command: readonly string[],
  service: ReadyService,
  stop: StopRequest,
  isJson: boolean,
): Promise<void> {
  const { env, secretEnv, afterCommand } = service
  const { startApplication } = await import('../commands/start-application.ts')
  const variables = { ...env, ...secretEnv }
  const output = isJson ? 'stderr' : 'stdout'
  const exitCode = await startApplication(command, variables, stop, undefined, output)

  const isInterrupted = stop.signal.aborted
  // A command that reads the terminal in raw mode is the only process that sees Ctrl-C.
  if (exitCode !== 0 && exitCode !== INTERRUPTED && !isInterrupted) {
    await printDiagnosis(service.diagnose, command)
  }

  process.exitCode = (await afterCommand?.({ exitCode, isInterrupted })) ?? exitCode
}

async function printDiagnosis(
  diagnose: ReadyService['diagnose'],
  [program = '']: readonly string[],
): Promise<void> {
  // The name goes into the trace, and the arguments may contain credentials.
  const text = await diagnose?.({ test: basename(program), suite: true }).then(
    (diagnosis) => diagnosis.text,
    (error: unknown) => `Kafkette diagnosis: unavailable (${messageOf(error)})`,
  )
  if (text !== undefined) process.stderr.write(`${text}\n`)
}
