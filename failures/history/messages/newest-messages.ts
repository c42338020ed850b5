import type { MessageKind } from '../traffic.ts'

/** Limits routine messages separately, so that they cannot crowd the others out. Keeps the order. */
export function newestMessages<Item>(
  items: readonly Item[],
  limits: { readonly routine: number; readonly other: number },
  kindOf: (item: Item) => MessageKind,
): readonly Item[] {
  const left = { ...limits }
  const isKept = (item: Item): boolean =>
    (left[kindOf(item) === 'routine' ? 'routine' : 'other'] -= 1) >= 0
  return items.toReversed().filter(isKept).reverse()
}
