import { ConfigError } from './errors.ts'
import { didYouMean } from './nearest-name.ts'

/** Throws `ConfigError` for the first unknown option, suggesting the closest known name. */
export function checkOptionNames(where: string, input: object, known: readonly string[]): void {
  for (const name of Object.keys(input)) {
    if (known.includes(name)) continue
    const near = didYouMean(name, known)
    throw new ConfigError(`Unknown option "${name}" ${where}${near}; known: ${known.join(', ')}`)
  }
}

export function checkIntegerOption(name: string, value: number, low: number, high: number): number {
  if (Number.isInteger(value) && value >= low && value <= high) return value
  const found = typeof value === 'string' ? `the string "${String(value)}"` : String(value)
  throw new ConfigError(`Option "${name}" must be an integer from ${low} to ${high}, not ${found}`)
}
