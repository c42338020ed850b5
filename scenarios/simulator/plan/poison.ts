export const DEAD_LETTERS = 'dead-letters'

const EVERY = 100

/** For a group with `poison`, every hundredth record of each producer cannot be processed. */
export function isPoison(value: string): boolean {
  const [, number] = /^[^#]+:(\d+)$/.exec(value) ?? []
  return number !== undefined && Number(number) % EVERY === EVERY - 1
}
