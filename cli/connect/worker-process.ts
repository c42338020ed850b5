import { colors } from '../../src/real/colors.ts'
import { keepHeapSmall } from '../small-heap.ts'
import { inspect } from 'node:util'
import { AssertionError } from '../../src/base/assert.ts'
import { printError, printWarning } from '../print-problem.ts'
import { Redactor } from '../../src/base/redaction.ts'
import type { Metric, Properties } from '../../connect/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { translateConnect, WORKER_RESTRICTIONS } from '../../containers/images/connect.ts'
import { readSettingsFile } from '../../src/real/properties-file.ts'
import type { MetricsFlags } from '../metrics-flags.ts'
import {
  ownService,
  prepareReadyFile,
  printNotes,
  warnOfImageVariables,
  type ReadyFlags,
} from '../own-service.ts'
import { listenForShutdown } from '../shutdown.ts'
import { rejectImageVariables, warnOfUnreadVariables } from '../unread-variables.ts'
import { WorkerMetricsServer } from './worker-metrics.ts'
import type { StrictFlags } from './worker-options.ts'

const FAILED = 1

export interface StartedWorker {
  readonly worker: { stop(): Promise<void> }
  readonly metricSource: { metrics(): readonly Metric[] }
  /** The worker's part of the ready line. */
  readonly readyText: string
  /** Lines to print after it, with their newlines. */
  readonly startupLines?: readonly string[]
}

export interface WorkerCommand {
  readonly role: 'worker' | 'mirror'
  readonly start: (properties: Properties, redactor: Redactor) => Promise<StartedWorker>
  /** The exit code if the startup fails in its current phase. */
  readonly failureCode: () => number
  /** Whether a signal in the current phase of the startup exits immediately. Default: true. */
  readonly exitsOnSignal?: () => boolean
}

/** Runs a worker, from a file or else from variables, until it is stopped, or prints the error. */
export async function runWorker(
  file: string | null,
  flags: MetricsFlags & ReadyFlags & StrictFlags,
  { role, start, failureCode, exitsOnSignal = () => true }: WorkerCommand,
): Promise<void> {
  const createReadyFile = prepareReadyFile(flags.readyFile)
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  const metrics = new WorkerMetricsServer()
  let started: StartedWorker | null = null
  void stop.requested.then(() => (started === null && exitsOnSignal() ? process.exit() : undefined))
  try {
    const properties = file === null ? fromVariables() : fromFile(file, role)
    warnOfUnreadVariables(process.env, printWarning)
    await metrics.listen(flags)
    started = await start(
      { ...properties, ...(flags.strict && { 'kafkette.strict': 'true' }) },
      redactor,
    )
  } catch (error) {
    await metrics.close()
    if (!(error instanceof KafketteError)) throw error
    printError(error.message)
    stop.release()
    process.exitCode = failureCode()
    return
  }
  metrics.attach(started.metricSource)
  createReadyFile()
  const { worker, readyText, startupLines } = started
  await runUntilStopped(worker, readyText + metrics.readyText, stop.requested, role, startupLines)
}

function fromFile(file: string, role: WorkerCommand['role']): Properties {
  const properties = readSettingsFile(file, WORKER_RESTRICTIONS, printWarning)
  if (role === 'mirror') return properties
  rejectImageVariables(process.env, 'CONNECT_', properties, WORKER_RESTRICTIONS)
  warnOfImageVariables(process.env, 'connect', printWarning)
  return properties
}

function fromVariables(): Properties {
  const { properties, notes } = translateConnect(ownService(process.env))
  printNotes(notes, printWarning)
  return properties
}

/** Prints the ready line, stops the worker when `requested` gives a reason, and ends the process. */
export async function runUntilStopped(
  worker: { stop(): Promise<void> },
  readyText: string,
  requested: Promise<string>,
  role: 'worker' | 'mirror' = 'worker',
  startupLines: readonly string[] = [],
): Promise<never> {
  process.stdout.write(
    `${colors.green('ready')}  ${readyText}${colors.dim('Press Ctrl-C to stop.')}\n`,
  )
  for (const line of startupLines) process.stdout.write(line)
  keepHeapSmall(role)
  const reason = await requested
  process.stdout.write(`${colors.dim(`stopping (${reason}) ...`)}\n`)
  await worker.stop()
  process.stdout.write('stopped\n')
  // A task that did not stop in time may still hold open handles.
  process.exit()
}

/**
 * Logs uncaught errors and keeps running, as a JVM does when a plugin's thread dies. Node cannot
 * attribute such an error to a task. A failed assertion still exits the process.
 */
export function logUncaughtErrors(redactor: Redactor): void {
  let outputError: unknown = Symbol('none')
  process.stderr.prependListener('error', (error) => {
    outputError = error
  })
  const onUncaught = (error: unknown): void => {
    // Reporting a failure of standard error on standard error would loop forever.
    if (error === outputError) return
    const text = redactor.redact(inspect(error))
    if (error instanceof AssertionError) {
      printError(`unexpected error, please report it: ${text}`)
      process.exit(FAILED)
    }
    printError(`uncaught error, the worker keeps running: ${text}`)
  }
  process.on('uncaughtException', onUncaught).on('unhandledRejection', onUncaught)
}
