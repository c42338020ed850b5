import { shortenFloat } from './numbers.ts'

const SMALLEST_PLAIN = 1e-3
const FIRST_SCIENTIFIC = 1e7

/**
 * Formats a number like `Double.toString` since Java 19: `10.0`, `0.5`, `1.0E7`. Older versions
 * write some numbers with more digits than they need.
 */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return `${value}`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const size = Math.abs(value)
  if (size >= SMALLEST_PLAIN && size < FIRST_SCIENTIFIC)
    return Number.isInteger(value) ? `${value}.0` : `${value}`
  // Java writes at least two digits, and picks the nearest two: 4.9E-324 instead of 5.0E-324.
  const shortest = value.toExponential()
  return (shortest.includes('.') ? shortest : value.toExponential(1)).replace(/e\+?/, 'E')
}

/** Formats a number like Java's `Float.toString`. */
export function javaFloat(value: number): string {
  return javaDouble(shortenFloat(value))
}

/** Parses a number like Java's `Double.parseDouble`; returns null for invalid input. */
export function parseDouble(text: string): number | null {
  const [, digits] =
    /^\s*([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?\s*$/.exec(text) ?? []
  return digits === undefined ? null : Number(digits)
}
