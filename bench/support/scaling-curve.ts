import { printFigures, type NamedFigures } from './figures.ts'
import { positiveInteger } from './options.ts'

/** The figures of one contender at one size. */
export interface CurvePoint {
  readonly contender: string
  readonly size: number
  readonly figures: NamedFigures
}

/** Parses a comma-separated list of sizes, and returns the distinct ones in ascending order. */
export function sizeList(text: string): readonly number[] {
  const sizes = text.split(',').map((size) => positiveInteger(size.trim()))
  return [...new Set(sizes)].sort((a, b) => a - b)
}

/** Prints a table with one column per contender and size, or JSON. */
export function printCurve(points: readonly CurvePoint[], unit: string, isJson: boolean): void {
  if (isJson) {
    process.stdout.write(`${JSON.stringify({ unit, points }, null, 2)}\n`)
    return
  }
  process.stdout.write(`Sizes are in ${unit}.\n`)
  printFigures(new Map(points.map((each) => [`${each.contender} ${each.size}`, each.figures])))
}
