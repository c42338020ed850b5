import { describeUnsupported } from '../history/clients.ts'
import type { EvidenceEntry } from '../history/evidence.ts'
import { quote } from '../record-id.ts'

/** Lists the client settings in the application's requests that can lose or duplicate records. */
export function findRiskySettings(
  evidence: readonly EvidenceEntry[],
  choosesClientSettings = true,
): readonly string[] {
  return [...new Set(evidence.flatMap((entry) => riskOf(entry, choosesClientSettings) ?? []))]
}

function riskOf(entry: EvidenceEntry, choosesClientSettings: boolean): string | null {
  if (entry.kind === 'unsupported') return `A ${describeUnsupported(entry)}`
  if (entry.kind === 'produce' && entry.acks !== -1) {
    return `The producer for ${quote(entry.topic)} uses acks=${entry.acks}, so a leader failure can lose acknowledged records`
  }
  if (!choosesClientSettings) return null
  if (entry.kind === 'produce' && entry.producerId < 0) {
    return `The producer for ${quote(entry.topic)} is not idempotent, so a retry can duplicate or reorder records`
  }
  if (entry.kind === 'fetch' && !entry.isReadCommitted) {
    return `The consumer of ${quote(entry.topic)} uses read_uncommitted, so it reads aborted transactions`
  }
  return entry.kind === 'commit' && entry.isUnfenced === true
    ? 'TxnOffsetCommit carries no group generation, so an instance that has lost its partitions can still commit'
    : null
}
