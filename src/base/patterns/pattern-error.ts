import { KafketteError } from '../errors.ts'

/**
 * `unsupported`: Java may accept the pattern, but this engine cannot run it. `unknown-property`: a
 * character property that Java does not have either.
 */
export type PatternErrorKind = 'invalid' | 'unsupported' | 'unknown-property'

/** A regular expression that is invalid, uses an unsupported construct or exceeds a limit. */
export class PatternError extends KafketteError {
  readonly kind: PatternErrorKind

  constructor(message: string, kind: PatternErrorKind = 'invalid') {
    super('PATTERN', message)
    this.kind = kind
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
