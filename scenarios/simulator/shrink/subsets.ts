/**
 * Yields `items` without a half, then a quarter and so on down to a single item, as in delta
 * debugging. Later items are removed first.
 */
export function* smallerLists<T>(items: readonly T[]): Generator<readonly T[]> {
  if (items.length === 0) return
  yield []
  for (
    let size = Math.ceil(items.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    if (size === items.length) continue
    for (let end = items.length; end > 0; end -= size) {
      const start = Math.max(0, end - size)
      yield [...items.slice(0, start), ...items.slice(end)]
    }
  }
}
