import { inspect } from 'node:util'
import { AssertionError } from '../../src/base/assert.ts'
import { printError } from '../print-problem.ts'

const FAILED = 1

/**
 * From now on what is thrown or rejected where nobody catches it is printed, and the process goes on, as a JVM does when a
 * plugin's own thread dies. A broken assertion of ours still ends it (`docs/decisions/0019-plugins-in-threads.md`).
 */
export function surviveStrayErrors(): void {
  let outputError: unknown = Symbol('none')
  process.stderr.prependListener('error', (error) => {
    outputError = error
  })
  const onStray = (error: unknown): void => {
    // To print that nothing can be printed would never end.
    if (error === outputError) return
    if (error instanceof AssertionError) {
      printError(`unexpected error, please report it: ${inspect(error)}`)
      process.exit(FAILED)
    }
    printError(`nobody caught this, and the worker goes on: ${inspect(error)}`)
  }
  process.on('uncaughtException', onStray).on('unhandledRejection', onStray)
}
