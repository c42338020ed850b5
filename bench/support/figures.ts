/** Keyed by the name and unit of the measurement. */
export type NamedFigures = Readonly<Record<string, number>>

export function rounded(value: number): number {
  return Math.round(value * 100) / 100
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}

/** Prints one row per measurement and one column per contender. */
export function printFigures(byContender: ReadonlyMap<string, NamedFigures>): void {
  const rows: Record<string, Record<string, number>> = {}
  for (const [name, figures] of byContender) {
    for (const [what, value] of Object.entries(figures)) (rows[what] ??= {})[name] = value
  }
  console.table(rows)
}
