/** The one-based line of each key of a parsed object. */
export type KeyLines = WeakMap<object, ReadonlyMap<string, number>>

/** Returns a function that gives the one-based line of an offset in the text. */
export function indexLines(text: string): (offset: number) => number {
  const starts = Array.from(text.matchAll(/\r\n?|\n/g), (match) => match.index + match[0].length)
  return (offset) => {
    let [low, high] = [0, starts.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((starts[middle] ?? 0) <= offset) low = middle + 1
      else high = middle
    }
    return low + 1
  }
}
