import { present } from '../../../src/base/assert.ts'
import type {
  CommitEntry,
  EndTxnEntry,
  PartitionLogEntry,
  ProduceEntry,
  RecordContent,
} from '../entries.ts'
import type { NodeFact, RequestFact, Sent } from '../facts.ts'
import { decodeSent } from '../records/sent-batch.ts'
import type { Arrival } from './latest-requests.ts'

/** Null unless the fact is an attempt to write records, offsets or the end of a transaction. */
export function writeEntryOf(
  fact: RequestFact,
  arrival: Arrival,
): ProduceEntry | CommitEntry | EndTxnEntry | null {
  const pending = { atMs: arrival.atMs, site: arrival.site, error: null, isDelivered: false }

  if (fact.kind === 'committing') return { ...fact, ...pending, kind: 'commit' }
  if (fact.kind === 'ending-transaction') return { ...fact, ...pending, kind: 'end-txn' }
  return fact.kind === 'sent' ? produceEntryOf(fact, arrival) : null
}

/** Null for a fact that cannot explain a lost or duplicated record. */
export function logEntryOf(fact: NodeFact, atMs: number): PartitionLogEntry | null {
  if (fact.kind !== 'elected' && fact.kind !== 'truncated') return null

  const { topic, partition, broker } = fact
  const name = `${topic}-${partition}`
  if (fact.kind === 'elected') {
    const { leader } = fact
    const text =
      leader < 0 ? `${name} has no leader` : `Broker ${leader} is elected leader of ${name}`
    return { kind: 'log', atMs, topic, partition, text, leader }
  }

  const { from, to } = fact
  const text = `Broker ${broker} truncates ${name} from offset ${from} to ${to}`
  return { kind: 'log', atMs, topic, partition, text, truncated: { broker, records: from - to } }
}

function produceEntryOf(sent: Sent, { atMs, site, broker, clientId }: Arrival): ProduceEntry {
  const { topic, partition, acks, producerId, isTransactional } = sent
  const bytes = Buffer.from(present(sent.bytes, 'the bytes of a batch'))
  let records: readonly RecordContent[] | undefined

  return {
    kind: 'produce',
    atMs,
    site,
    broker,
    clientId,
    topic,
    partition,
    acks,
    producerId,
    isTransactional,
    error: null,
    isDelivered: false,
    baseOffset: -1,
    get records() {
      return (records ??= decodeSent(bytes))
    },
  }
}
