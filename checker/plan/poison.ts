/** The topic for records that an application could not read. */
export const DEAD_LETTERS = 'dead-letters'

const EVERY = 100

/** Whether the application of a group with `poison` cannot read the value: every hundredth of each producer. */
export function isPoison(value: string): boolean {
  const [, number] = /^[^#]+:(\d+)$/.exec(value) ?? []
  return number !== undefined && Number(number) % EVERY === EVERY - 1
}
