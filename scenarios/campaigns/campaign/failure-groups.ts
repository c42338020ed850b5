import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { isFailure, type SeedOutcome } from './seed-outcome.ts'

const SEEDS_SHOWN = 5
const SENTENCE_CHARS = 160

export type NodeRole = 'broker' | 'controller' | 'combined node' | 'no node'

/** Failures that are probably one bug. */
export interface FailureGroup {
  readonly verdict: SeedOutcome['verdict']
  readonly invariant: string | null
  readonly role: NodeRole
  /** The first sentence of the reason, with N for every number. */
  readonly sentence: string
  readonly count: number
  /** The first few. */
  readonly seeds: readonly number[]
}

/** Groups by invariant, role of the node named in the reason, and the reason's first sentence; largest first. */
export function groupFailures(outcomes: readonly SeedOutcome[]): readonly FailureGroup[] {
  const groups = new Map<string, Omit<FailureGroup, 'count'> & { seeds: number[] }>()
  for (const { seed, verdict, invariant, reason } of outcomes.filter(isFailure)) {
    const text = reason ?? ''
    const kind = { verdict, invariant, role: roleIn(text), sentence: sentenceOf(text) }
    getOrInsert(groups, JSON.stringify(kind), () => ({ ...kind, seeds: [] })).seeds.push(seed)
  }

  return [...groups.values()]
    .map(({ seeds, ...kind }) => ({
      ...kind,
      count: seeds.length,
      seeds: seeds.slice(0, SEEDS_SHOWN),
    }))
    .toSorted((a, b) => b.count - a.count)
}

/** The role of the first node that a reason names. */
export function roleIn(reason: string): NodeRole {
  const letter = /\b([bcn])\d+\b/.exec(reason)?.[1]
  if (letter === undefined) return 'no node'
  if (letter === 'b') return 'broker'
  return letter === 'c' ? 'controller' : 'combined node'
}

/** Normalizes a reason, so that two failures of the same kind compare equal. */
export function sentenceOf(reason: string): string {
  const line = reason.split('\n', 1)[0] ?? ''
  const sentence = line.split(/\. |; /, 1)[0] ?? ''
  return sentence.replaceAll(/\d+/g, 'N').slice(0, SENTENCE_CHARS)
}
