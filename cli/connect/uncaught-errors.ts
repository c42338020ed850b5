import { inspect } from 'node:util'
import { AssertionError } from '../../src/base/assert.ts'
import { printError } from '../print-problem.ts'

const FAILED = 1

/**
 * Logs uncaught errors and keeps running, as a JVM does when a plugin's thread dies. A failed
 * assertion still exits the process (`docs/decisions/0019-plugins-in-threads.md`).
 */
export function logUncaughtErrors(): void {
  let outputError: unknown = Symbol('none')
  process.stderr.prependListener('error', (error) => {
    outputError = error
  })
  const onUncaught = (error: unknown): void => {
    // Reporting a failure of standard error on standard error would loop forever.
    if (error === outputError) return
    if (error instanceof AssertionError) {
      printError(`unexpected error, please report it: ${inspect(error)}`)
      process.exit(FAILED)
    }
    printError(`uncaught error, the worker keeps running: ${inspect(error)}`)
  }
  process.on('uncaughtException', onUncaught).on('unhandledRejection', onUncaught)
}
