import type { Measurement } from './measurement.ts'

type Figure = Omit<Measurement, 'values' | 'peer'>
type Sides = readonly { readonly name: string }[]
/** In the order of the sides: Kafkette, and then its peer if there is one. */
type BySide<Run> = readonly (readonly Run[])[]

export function compareSides(figure: Figure, sides: Sides, values: BySide<number>): Measurement
export function compareSides<Run>(
  figure: Figure,
  sides: Sides,
  runsBySide: BySide<Run>,
  valueOf: (run: Run) => number,
): Measurement
export function compareSides(
  figure: Figure,
  sides: Sides,
  runsBySide: BySide<unknown>,
  valueOf: (run: unknown) => number = Number,
): Measurement {
  const [values = [], peerValues] = runsBySide.map((runs) => runs.map((run) => valueOf(run)))
  const peer = peerValues && { name: sides[1]!.name, values: peerValues }
  return { ...figure, values, ...(peer && { peer }) }
}
