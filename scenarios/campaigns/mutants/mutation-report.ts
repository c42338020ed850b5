import type { MutationResult } from './mutation-run.ts'

export function resultLine({ mutant, ending, seeds, seed, ...result }: MutationResult): string {
  const seconds = (result.wallMs / 1000).toFixed(1)
  const name = mutant.name.padEnd(40)
  if (ending === 'killed') {
    const odd = result.isAsExpected ? '' : `, expected ${mutant.invariants.join(' or ')}`
    const others = Object.keys(result.foundBy).filter((id) => id !== result.invariant)
    const also = others.length === 0 ? '' : `, also detected by ${others.join(', ')}`
    return `${name} killed by ${result.invariant ?? 'a stuck cluster'} after ${seeds} seeds (seed ${seed}, ${seconds} s${odd}${also}): ${firstLine(result.reason)}`
  }
  if (ending === 'broken') return `${name} BROKEN: ${firstLine(result.reason)}`
  if (ending === 'interrupted') return `${name} interrupted after ${seeds} seeds`
  return `${name} SURVIVED ${seeds} seeds (${seconds} s)`
}

/** Summarizes how many mutants were killed, and after how many seeds. */
export function summaryLines(
  results: readonly MutationResult[],
  wanted: number,
): readonly string[] {
  const killed = results.filter(({ ending }) => ending === 'killed')
  const counts = killed.map(({ seeds }) => seeds).toSorted((a, b) => a - b)
  const median = counts[Math.floor((counts.length - 1) / 2)]
  return [
    ...(median === undefined ? [] : [`median: ${median} seeds per kill`]),
    `${killed.length} of ${wanted} mutants killed`,
  ]
}

export function areAllKilled(results: readonly MutationResult[], wanted: number): boolean {
  return results.length === wanted && results.every(({ ending }) => ending === 'killed')
}

function firstLine(reason: string | null): string {
  return (reason ?? '').split('\n', 1)[0] ?? ''
}
