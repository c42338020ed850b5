import { OptionError, UsageError } from '../tool-errors.ts'
import type { ParsedOptions } from './option-parser.ts'

/** Throws `UsageError` naming the first of `names` that is missing. */
export function requireOptions(options: ParsedOptions, names: readonly string[]): void {
  for (const name of names) {
    if (!options.has(name)) throw new UsageError(`Missing required argument "[${name}]"`)
  }
}

/** Throws `UsageError` when `used` was given together with one of `others`. */
export function forbidTogether(
  options: ParsedOptions,
  used: string,
  others: readonly string[],
): void {
  if (!options.has(used)) return
  for (const other of others) {
    if (options.has(other)) {
      throw new UsageError(`Option "[${used}]" can't be used with option "[${other}]"`)
    }
  }
}

/** Throws `UsageError` when more than one of `names` was given. */
export function allowOnlyOne(options: ParsedOptions, names: readonly string[]): void {
  const [used, ...others] = names.filter((name) => options.has(name))
  if (used !== undefined) forbidTogether(options, used, others)
}

/** Throws `OptionError` if `used` is given without any of `others`. */
export function needsOneOf(options: ParsedOptions, used: string, others: readonly string[]): void {
  if (!options.has(used) || others.some((other) => options.has(other))) return
  throw new OptionError(
    `Option(s) [${used}] are unavailable given other options on the command line`,
  )
}

/** `[a], [b]`, as Kafka's tools name options. */
export function shownNames(names: readonly string[]): string {
  return names.map((name) => `[${name}]`).join(', ')
}
