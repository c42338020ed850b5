import type { Offset } from '../../src/base/ids.ts'
import type { StateBatch } from '../../src/wire/share-state.ts'

const NO_OFFSET = -1

/**
 * Merges state batches so that none overlap and adjacent batches with equal state are joined, like
 * Kafka's PersisterStateBatchCombiner. In an overlap the higher delivery count wins, then the
 * higher state, because records only move in that direction. Offsets below `startOffset` are
 * dropped, unless it is -1.
 */
export function combineBatches(
  known: readonly StateBatch[],
  newer: readonly StateBatch[],
  startOffset: Offset,
): readonly StateBatch[] {
  const batches = [...known, ...newer].flatMap((batch) => trimBefore(batch, startOffset))
  if (batches.length < 2) return batches
  const combined: StateBatch[] = []
  // Sorted in descending order, so that both pops and reinsertions happen at the end.
  const open = batches.toSorted((a, b) => compareBatches(b, a))
  for (let first = open.pop(); first !== undefined; first = open.pop()) {
    const second = open.at(-1)
    if (second === undefined || !isMergeable(first, second)) {
      combined.push(first)
      continue
    }
    open.pop()
    for (const piece of merge(first, second)) insert(open, piece)
  }
  return combined
}

function trimBefore(batch: StateBatch, startOffset: Offset): readonly StateBatch[] {
  if (startOffset === NO_OFFSET || batch.firstOffset >= startOffset) return [batch]
  return batch.lastOffset < startOffset ? [] : [{ ...batch, firstOffset: startOffset }]
}

function isMergeable(first: StateBatch, second: StateBatch): boolean {
  if (second.firstOffset <= first.lastOffset) return true
  return second.firstOffset === first.lastOffset + 1 && compareStates(first, second) === 0
}

/** `first` begins no later than `second`, and they touch or overlap. */
function merge(first: StateBatch, second: StateBatch): readonly StateBatch[] {
  const order = compareStates(second, first)
  if (order === 0) {
    return [{ ...first, lastOffset: Math.max(first.lastOffset, second.lastOffset) }]
  }
  if (order < 0) return [first, { ...second, firstOffset: first.lastOffset + 1 }].filter(isNonEmpty)
  return [
    { ...first, lastOffset: second.firstOffset - 1 },
    second,
    { ...first, firstOffset: second.lastOffset + 1 },
  ].filter(isNonEmpty)
}

function isNonEmpty({ firstOffset, lastOffset }: StateBatch): boolean {
  return firstOffset <= lastOffset
}

function insert(descending: StateBatch[], batch: StateBatch): void {
  let index = descending.length
  while (index > 0) {
    const below = descending[index - 1]
    if (below === undefined || compareBatches(below, batch) >= 0) break
    index -= 1
  }
  descending.splice(index, 0, batch)
}

function compareStates(a: StateBatch, b: StateBatch): number {
  return a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState
}

function compareBatches(a: StateBatch, b: StateBatch): number {
  return a.firstOffset - b.firstOffset || a.lastOffset - b.lastOffset || compareStates(a, b)
}
