import { inspect } from 'node:util'
import { AssertionError } from '../../src/base/assert.ts'
import { printError } from '../print-problem.ts'
import type { Redactor } from '../../src/base/redaction.ts'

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
