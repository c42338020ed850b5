/** Describes the first line in which the two dumps differ. */
export function differenceOf(own: string, due: string): string {
  const [held, replayed] = [own.split('\n'), due.split('\n')]
  const at = held.findIndex((line, index) => line !== replayed[index])
  const index = at === -1 ? held.length : at
  return `memory has "${held[index] ?? '(end of state)'}", but replaying the log produces "${replayed[index] ?? '(end of state)'}"`
}
