import { KafketteError, messageOf } from '../../../src/base/errors.ts'

/** A bug in the harness, which says nothing about the system under test. */
export class HarnessError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('HARNESS', message, options)
  }
}

/** Runs harness code inside a node's step, so that its errors are not blamed on the node. */
export function asHarness<T>(fn: () => T): T {
  try {
    return fn()
  } catch (error) {
    throw harnessErrorOf(error)
  }
}

/** Wraps an error of the harness. For hot paths that cannot afford `asHarness`. */
export function harnessErrorOf(error: unknown): HarnessError {
  return error instanceof HarnessError
    ? error
    : new HarnessError(messageOf(error), { cause: error })
}
