// Parsers for option values. They throw `InvalidArgumentError`.
import { InvalidArgumentError } from 'commander'
import { formatBytes } from '../bench/cluster/load-case.ts'
import { parseDurationMs, type Duration } from '../src/base/duration.ts'
import { ConfigError } from '../src/base/errors.ts'

type Parser<T> = (text: string) => T

const UNIT_PREFIXES = ['', 'k', 'm', 'g', 't']
const DAY_MS = 86_400_000

export function integer(min: number, max: number): Parser<number> {
  return (text) => {
    const value = /^\d+$/.test(text) ? Number(text) : Number.NaN
    if (value >= min && value <= max) return value
    throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`)
  }
}

/** KiB, MiB and GiB, or K, M and G, are powers of 1024. KB, MB and GB are powers of 1000. */
export function size(min: number, max: number): Parser<number> {
  return (text) => {
    const [, count, prefix = '', suffix] =
      /^(\d+(?:\.\d+)?) ?(?:([kmgt])(ib|b)?|b)?$/.exec(text.toLowerCase()) ?? []
    const base = suffix === 'b' ? 1000 : 1024
    const value = Math.round(Number(count) * base ** UNIT_PREFIXES.indexOf(prefix))
    if (value >= min && value <= max) return value
    throw new InvalidArgumentError(
      `Expected a size from ${formatBytes(min)} to ${formatBytes(max)}, such as 100 or 64KiB.`,
    )
  }
}

/** Returns milliseconds. A bare number would be ambiguous, so only 0 needs no unit. */
export function duration(minMs: number, maxDays = 1): Parser<number> {
  return (text) => {
    let valueMs = Number.NaN
    try {
      valueMs = text === '0' ? 0 : parseDurationMs(text as Duration)
    } catch {
      // Reported below.
    }
    if (valueMs >= minMs && valueMs <= maxDays * DAY_MS) return valueMs
    const max = maxDays === 1 ? '24h' : `${maxDays}d`
    throw new InvalidArgumentError(
      `Expected a duration from ${minMs}ms to ${max} with a unit, such as 500ms or 10s.`,
    )
  }
}

export function list<T>(parse: Parser<T>): Parser<readonly T[]> {
  return (text) => [...new Set(text.split(',').map((item) => parse(item.trim())))]
}

export function collect(text: string, earlier: readonly string[] | undefined): readonly string[] {
  return [...(earlier ?? []), text]
}

/** Rejects a second value, with which commander would replace the first. */
export function single(flag: string): (text: string, earlier: string | undefined) => string {
  return (text, earlier) => {
    if (earlier !== undefined) throw new ConfigError(`${flag} may be given only once`)
    return text
  }
}

/** Collects the values of a repeated `--set name=value`. */
export function addSetting(
  text: string,
  earlier: Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const at = text.indexOf('=')
  // Commander would quote the argument of an `InvalidArgumentError`, which may hold a password.
  if (at <= 0) throw new ConfigError('--set: expected name=value')
  return { ...earlier, [text.slice(0, at).trim()]: text.slice(at + 1).trim() }
}
