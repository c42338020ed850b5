import type { Measurement } from './measurement.ts'

/** `valuesBySide` is in the order of `sides`: Kafkette, and then its peer if there is one. */
export function compareSides(
  figure: Omit<Measurement, 'values' | 'peer'>,
  sides: readonly { readonly name: string }[],
  valuesBySide: readonly (readonly number[])[],
): Measurement {
  const [values = [], peerValues] = valuesBySide
  const peer = peerValues && { name: sides[1]!.name, values: peerValues }
  return { ...figure, values, ...(peer && { peer }) }
}
