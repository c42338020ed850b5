import type { Hunt } from './hunt.ts'

export function huntLine({ mutant, ending, seeds, seed, ...hunt }: Hunt): string {
  const seconds = (hunt.wallMs / 1000).toFixed(1)
  const name = mutant.name.padEnd(40)
  if (ending === 'killed') {
    const odd = hunt.isAsExpected ? '' : `, expected ${mutant.invariants.join(' or ')}`
    const others = Object.keys(hunt.foundBy).filter((id) => id !== hunt.invariant)
    const also = others.length === 0 ? '' : `, also detected by ${others.join(', ')}`
    return `${name} killed by ${hunt.invariant ?? 'a stuck cluster'} after ${seeds} seeds (seed ${seed}, ${seconds} s${odd}${also}): ${firstLine(hunt.reason)}`
  }
  if (ending === 'broken') return `${name} BROKEN: ${firstLine(hunt.reason)}`
  if (ending === 'interrupted') return `${name} interrupted after ${seeds} seeds`
  return `${name} SURVIVED ${seeds} seeds (${seconds} s)`
}

/** Summarizes how many mutants were killed, and after how many seeds. */
export function huntSummary(hunts: readonly Hunt[], wanted: number): readonly string[] {
  const killed = hunts.filter(({ ending }) => ending === 'killed')
  const counts = killed.map(({ seeds }) => seeds).toSorted((a, b) => a - b)
  const median = counts[Math.floor((counts.length - 1) / 2)]
  return [
    ...(median === undefined ? [] : [`median: ${median} seeds per kill`]),
    `${killed.length} of ${wanted} mutants killed`,
  ]
}

export function areAllKilled(hunts: readonly Hunt[], wanted: number): boolean {
  return hunts.length === wanted && hunts.every(({ ending }) => ending === 'killed')
}

function firstLine(reason: string | null): string {
  return (reason ?? '').split('\n', 1)[0] ?? ''
}
