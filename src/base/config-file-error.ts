import { ConfigError } from './errors.ts'

/** A malformed configuration file. `line` is null for a problem of the whole file. */
export class ConfigFileError extends ConfigError {
  override readonly name: string = 'ConfigError'
  readonly line: number | null
  /** The message without the path and line. */
  readonly problem: string

  constructor(path: string, line: number | null, problem: string) {
    super(`${path}${line === null ? '' : `:${line}`}: ${problem}`)
    this.line = line
    this.problem = problem
  }
}
