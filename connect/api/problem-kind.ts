import {
  ConfigError,
  messageOf,
  type ConfigProblem,
  type ConfigProblemKind,
} from '../../src/base/errors.ts'
import { PatternError } from '../../src/base/patterns/pattern-error.ts'

/**
 * Code that wraps an error about a setting must pass its kind on. Otherwise `kafkette connect check`
 * reports a limit of Kafkette as a failure in production.
 */
export function problemKindOf(error: unknown): ConfigProblemKind | undefined {
  if (error instanceof ConfigError) return error.kind
  return error instanceof PatternError && error.kind !== 'invalid' ? 'unsupported' : undefined
}

export function problemFromError(error: unknown, prefix = ''): ConfigProblem {
  return { kind: problemKindOf(error), message: prefix + messageOf(error) }
}
