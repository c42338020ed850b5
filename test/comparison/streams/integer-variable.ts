/** Reads a positive integer from an environment variable. */
export function integerVariable(name: string, fallback: number): number {
  const text = process.env[name] ?? `${fallback}`
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new RangeError(`${name} must be a positive integer, but is "${text}"`)
}
