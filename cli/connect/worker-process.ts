import { colors } from '../../src/real/colors.ts'
import { keepHeapSmall } from '../small-heap.ts'
import { inspect } from 'node:util'
import { AssertionError } from '../../src/base/assert.ts'
import { printError } from '../print-problem.ts'
import type { Redactor } from '../../src/base/redaction.ts'

/** Prints the ready line, stops the worker when `requested` gives a reason, and ends the process. */
export async function runUntilStopped(
  worker: { stop(): Promise<void> },
  readyText: string,
  requested: Promise<string>,
  role: 'worker' | 'mirror' = 'worker',
): Promise<never> {
  process.stdout.write(
    `${colors.green('ready')}  ${readyText}${colors.dim('Press Ctrl-C to stop.')}\n`,
  )
  keepHeapSmall(role)
  const reason = await requested
  process.stdout.write(`${colors.dim(`stopping (${reason}) ...`)}\n`)
  await worker.stop()
  process.stdout.write('stopped\n')
  // A task that did not stop in time may still hold open handles.
  process.exit()
}

const FAILED = 1

/**
 * Logs uncaught errors and keeps running, as a JVM does when a plugin's thread dies. A failed
 * assertion still exits the process (`docs/decisions/0019-plugins-in-threads.md`).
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
