/** `count(2, 'record')` is "2 records". */
export function count(amount: number, noun: string): string {
  return `${amount} ${noun}${amount === 1 ? '' : 's'}`
}

/** `list([1, 2])` is "1, 2", and `list([])` is "none". */
export function list(items: Iterable<string | number | null>): string {
  return [...items].join(', ') || 'none'
}

/** `numbered('order', 2, 3)` is "order-2" and "order-3". */
export function numbered(prefix: string, first: number, last: number): readonly string[] {
  return Array.from({ length: last - first + 1 }, (_, index) => `${prefix}-${first + index}`)
}
