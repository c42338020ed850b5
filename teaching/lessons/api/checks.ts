import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'

/** Describes a value that a teacher's file supplied, for an error message. */
export function shown(value: unknown): string {
  if (typeof value === 'string') {
    return value.length > 40 ? `a string of ${value.length} characters` : JSON.stringify(value)
  }
  if (Array.isArray(value)) return `an array of length ${value.length}`
  if (typeof value === 'function') return 'a function'
  return typeof value === 'object' && value !== null ? 'an object' : String(value)
}

export function invalid(what: string, expected: string, found: unknown): ConfigError {
  return new ConfigError(`${what} must be ${expected}, not ${shown(found)}`)
}

/** With `known`, it also rejects any other field. */
export function checkObject(
  what: string,
  value: unknown,
  known?: readonly string[],
): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalid(what, 'an object', value)
  }
  const unknown = Object.keys(value).find((name) => known?.includes(name) === false)
  if (known !== undefined && unknown !== undefined) {
    const hint = `${didYouMean(unknown, known)}; the fields are ${known.join(', ')}`
    throw new ConfigError(`${what} has the unknown field "${unknown}"${hint}`)
  }
  return value as Readonly<Record<string, unknown>>
}

export function checkText(what: string, value: unknown, maxLength: number): void {
  if (typeof value === 'string' && value.trim() !== '' && value.length <= maxLength) return
  throw invalid(what, `a string of 1 to ${maxLength} characters`, value)
}

export function checkConfigs(what: string, configs: unknown): void {
  for (const [name, value] of Object.entries(checkObject(what, configs))) {
    if (typeof value !== 'string') throw invalid(`${what}: ${name}`, 'a string', value)
  }
}

/** Requires 2 to `maxCount` different strings. */
export function checkAlternatives(what: string, value: unknown, maxCount: number): void {
  if (!Array.isArray(value) || value.length < 2 || value.length > maxCount) {
    throw invalid(what, `an array of 2 to ${maxCount} strings`, value)
  }
  for (const [index, item] of value.entries()) {
    checkText(`${what}[${index}]`, item, 200)
    if (value.indexOf(item) < index) throw new ConfigError(`${what} lists ${shown(item)} twice`)
  }
}
