import { entriesOf, finalPolls, valuesOf, type Evidence } from './evidence.ts'
import { listOf, shows, type ScenarioExpectation } from './expectation.ts'

/** The outcomes of EndTxn requests, as the clients saw them. */
export interface TransactionCounts {
  readonly committed: number
  readonly aborted: number
  /** Requests that failed or have an unknown outcome. */
  readonly failed: number
}

export function transactionCounts(evidence: Evidence, client?: string): TransactionCounts {
  const counts = { committed: 0, aborted: 0, failed: 0 }
  for (const { kind, operation, process } of entriesOf(evidence, 'end-transaction')) {
    if (client !== undefined && process !== client && !process.startsWith(`${client}/`)) continue
    if (kind !== 'ok') counts.failed += 1
    else if (operation.isCommit) counts.committed += 1
    else counts.aborted += 1
  }
  return counts
}

/** A real machine may be busy, so only this fraction of the commits is required there. */
const REAL_SHARE = 0.1

/** Expects a minimum number of commits from one client, or from all clients together. */
export function commitsAtLeast(minimum: number, client?: string): ScenarioExpectation {
  const ofClient = client === undefined ? '' : ` of ${client}`
  return shows(`at least ${minimum} transactions${ofClient} are committed`, (evidence) => {
    const { committed, aborted, failed } = transactionCounts(evidence, client)
    const detail = `${committed} committed, ${aborted} aborted, ${failed} failed`
    const required = evidence.mode === 'sim' ? minimum : Math.ceil(minimum * REAL_SHARE)
    return { isMet: committed >= required, detail }
  })
}

/** The values that the final read_committed read found in a topic. */
export function committedValues(evidence: Evidence, topic: string): readonly string[] {
  return valuesOf(finalPolls(evidence, topic, true))
}

/** Every record of `from` is in `into` exactly once. */
export function copiedExactlyOnce(from: string, into: string): ScenarioExpectation {
  return shows(`each committed record of ${from} is in ${into} once`, (evidence) => {
    const sends = entriesOf(evidence, 'send', 'invoke').map(({ operation }) => operation)
    const copyOf = new Map(sends.map((send) => [send.value, send.copyOf]))
    const copies = committedValues(evidence, into).flatMap((value) => copyOf.get(value) ?? [])
    const inputs = positionsOf(evidence, from)
    const twice = copies.filter((position, index) => copies.indexOf(position) !== index)
    const copied = new Set(copies)
    const missing = [...inputs].filter((position) => !copied.has(position))
    const isMet = copies.length > 0 && twice.length === 0 && missing.length === 0
    const wrong = `duplicated: ${listOf(twice)}; missing: ${listOf(missing)}`
    return { isMet, detail: isMet ? `${copies.length} records` : wrong }
  })
}

/** The positions of the workload's committed records, without the harness's final test writes. */
function positionsOf(evidence: Evidence, topic: string): ReadonlySet<string> {
  const sends = entriesOf(evidence, 'send', 'invoke')
  const senders = new Map(sends.map(({ operation, process }) => [operation.value, process]))
  const positions = new Set<string>()
  for (const { operation } of finalPolls(evidence, topic, true)) {
    for (const { value, offset } of operation.records ?? []) {
      const sender = senders.get(value)?.split('/')[0] ?? ''
      const isFromWorkload = evidence.plan.workload.some(({ name }) => name === sender)
      if (isFromWorkload) positions.add(`${topic}-${operation.partition}@${offset}`)
    }
  }
  return positions
}
