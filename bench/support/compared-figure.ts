import type { Measurement } from './measurement.ts'

/** `runsBySide` is in the order of `sides`: Kafkette, and then its peer if there is one. */
export function compareSides<Run>(
  figure: Omit<Measurement, 'values' | 'peer'>,
  sides: readonly { readonly name: string }[],
  runsBySide: readonly (readonly Run[])[],
  valueOf: (run: Run) => number = Number,
): Measurement {
  const [values = [], peerValues] = runsBySide.map((runs) => runs.map((run) => valueOf(run)))
  const peer = peerValues && { name: sides[1]!.name, values: peerValues }
  return { ...figure, values, ...(peer && { peer }) }
}
