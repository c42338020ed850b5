import { KafketteError } from '../errors.ts'

/** A regular expression that is invalid, uses an unsupported construct or exceeds a limit. */
export class PatternError extends KafketteError {
  constructor(message: string) {
    super('PATTERN', message)
  }
}

/** Returns the result of `action`, or the `PatternError` that it throws. */
export function catchPatternError<T>(action: () => T): T | PatternError {
  try {
    return action()
  } catch (error) {
    if (error instanceof PatternError) return error
    throw error
  }
}
