/** Describes the first line in which the two dumps differ, or returns null. */
export function dumpDifference(own: string, due: string, method: string): string | null {
  if (own === due) return null
  const [held, replayed] = [own.split('\n'), due.split('\n')]
  const at = held.findIndex((line, index) => line !== replayed[index])
  const index = at === -1 ? held.length : at
  return `memory has "${held[index] ?? '(end of state)'}", but ${method} produces "${replayed[index] ?? '(end of state)'}"`
}
