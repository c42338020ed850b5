import { ConfigError } from './errors.ts'
import { didYouMean } from './nearest-name.ts'
import { tagOf } from './tag-of.ts'

/**
 * Throws `ConfigError` for the first unknown option, suggesting the closest known name. `spell`
 * returns a name as the user writes it.
 */
export function checkOptionNames(
  where: string,
  input: object,
  known: readonly string[],
  spell: (name: string) => string = String,
): void {
  rejectHiddenEntries(`The options ${where}`, input)
  for (const name of Object.keys(input)) {
    if (known.includes(name)) continue

    const given = spell(name)
    const names = known.map(spell)
    const near = didYouMean(given, names)
    throw new ConfigError(`Unknown option "${given}" ${where}${near}; known: ${names.join(', ')}`)
  }
}

/** Throws `ConfigError` for a value that would be read as an empty object, although it is not. */
export function rejectHiddenEntries(subject: string, value: unknown): void {
  const type = tagOf(value)
  if (type !== 'Map' && type !== 'Promise') return
  const fix = type === 'Map' ? 'use Object.fromEntries' : 'await it'
  throw new ConfigError(`${subject} must be a plain object, not a ${type}; ${fix}`)
}

/** Throws a `ConfigError` that does not quote the value, which may be a secret. */
export function checkObjectOption(name: string, value: unknown, example: string): void {
  const type = tagOf(value)
  if (type === 'Object' || type === 'Module') return
  throw new ConfigError(
    `Option "${name}" must be an object such as ${example}, not a value of type ${type}`,
  )
}

export function checkBooleanOption(name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value
  throw new ConfigError(
    `Option "${name}" must be true or false, not a value of type ${tagOf(value)}`,
  )
}

export function checkIntegerOption(name: string, value: number, low: number, high: number): number {
  if (Number.isInteger(value) && value >= low && value <= high) return value
  const found = typeof value === 'string' ? `the string "${String(value)}"` : String(value)
  throw new ConfigError(`Option "${name}" must be an integer from ${low} to ${high}, not ${found}`)
}
