/** Light enough for dark text, in both themes. Neighbours differ the most. */
const COLOURS = [
  '#8ec5ff',
  '#ffb86b',
  '#8fdf9a',
  '#f9a3cf',
  '#f5e266',
  '#c3adff',
  '#6fe0dc',
  '#ff9c8f',
  '#c9e265',
  '#d9bd9c',
  '#e9a6f5',
  '#a9c7c9',
] as const
const NO_KEY = '#d5dbe5'

/**
 * A background colour for dark text, which depends only on the key. Keys that count up (`k0`, `k1`;
 * `user-a`, `user-b`) and names with the initials A to F (`alice`, `bob`) get different colours.
 */
export function keyColour(key: string | null): string {
  return key === null ? NO_KEY : (COLOURS[indexOf(key) % COLOURS.length] ?? NO_KEY)
}

function indexOf(key: string): number {
  if (/^([a-f][a-z]+|[a-z])$/i.test(key)) return letterIndex(key)
  const number = /\d{1,9}$/.exec(key)
  if (number !== null) return hash(key.slice(0, number.index)) + Number(number[0])
  if (/[^a-z][a-z]$/i.test(key)) return hash(key.slice(0, -1)) + letterIndex(key.slice(-1))
  return hash(key)
}

function letterIndex(word: string): number {
  return word.toLowerCase().charCodeAt(0) - 'a'.charCodeAt(0)
}

function hash(text: string): number {
  let sum = 0
  for (let index = 0; index < text.length; index += 1) {
    sum = (sum * 31 + text.charCodeAt(index)) % 1_000_003
  }
  return sum
}
