import { isTombstone } from './cell-text.ts'
import type { Layout } from './layout.ts'
import { slotOf } from './log-columns.ts'
import type { PartitionBox } from './partition-layout.ts'

export interface Term {
  readonly name: string
  /** The class and the text of its sample in the legend. Without one, only the glossary has it. */
  readonly sample?: readonly [className: string, text: string]
  readonly meaning: string
}

/** The rarer terms come first, because the legend may have no room for the last ones. */
export const TERMS = {
  truncated: {
    name: 'truncated',
    sample: ['cell truncated', 'k'],
    meaning: 'The replica removed these records, because the new leader does not have them.',
  },
  aborted: {
    name: 'aborted',
    sample: ['cell aborted', 'k'],
    meaning: 'A record of an aborted transaction. It stays in the log; read_committed skips it.',
  },
  open: {
    name: 'open transaction',
    sample: ['cell open', 'k'],
    meaning: 'A record whose transaction has been neither committed nor aborted.',
  },
  marker: {
    name: 'transaction marker',
    sample: ['cell marker', 'commit'],
    meaning:
      'It commits or aborts a transaction. It takes an offset, but applications never see it.',
  },
  lastStable: {
    name: 'last stable offset (LSO)',
    sample: ['last-stable', ''],
    meaning:
      'The first offset of the oldest open transaction. A read_committed consumer stops here.',
  },
  tombstone: {
    name: 'tombstone',
    sample: ['cell tombstone', '∅'],
    meaning: 'A record with a null value. In a compacted topic, it deletes its key.',
  },
  gap: {
    name: 'compacted',
    sample: ['cell gap', 'gap'],
    meaning: 'Compaction removed these records. The other records keep their offsets.',
  },
  deleted: {
    name: 'before the log start',
    sample: ['cell deleted', 'deleted'],
    meaning: 'Retention or a DeleteRecords request removed these offsets.',
  },
  cut: {
    name: 'network partition',
    sample: ['problem', '✂'],
    meaning: 'Messages between the two sides are blocked, in one direction or in both.',
  },
  stale: {
    name: 'stale leader',
    meaning: 'The controller has replaced this leader, which does not know it yet.',
  },
  fenced: {
    name: 'fenced',
    meaning: 'The controller considers the broker offline, so it leads no partition.',
  },
  record: {
    name: 'record: key, then value',
    sample: ['cell plain', 'key'],
    meaning:
      'A cell shows the key above the value, and has the colour of its key. Focus a row to read its records in full.',
  },
  highWatermark: {
    name: 'high watermark (HW)',
    sample: ['high-watermark', ''],
    meaning: 'All in-sync replicas have the records before it. Consumers can read only those.',
  },
  pending: {
    name: 'above the HW',
    sample: ['cell plain pending', 'key'],
    meaning: 'This replica does not know yet that all in-sync replicas have the record.',
  },
  committed: {
    name: 'committed offset',
    sample: ['pointer', ''],
    meaning: 'The offset at which the group resumes after a restart or a rebalance.',
  },
  shareStart: {
    name: 'share start offset',
    sample: ['pointer', ''],
    meaning: 'The share group has finished with all records before this offset.',
  },
  epoch: {
    name: 'start of a leader epoch',
    sample: ['epoch', 'e1'],
    meaning: 'Each leader election starts a new epoch, whose first record has this tag.',
  },
  message: {
    name: 'key and offset in flight',
    sample: ['chip', 'key @3'],
    meaning: 'A record in a request or a response. Select it to see the whole message.',
  },
  ack: {
    name: 'acknowledgement',
    sample: ['pill ack', '✓ ack'],
    meaning: 'The leader reports a successful write, and its offset. An error is red and has a ✕.',
  },
  isr: {
    name: 'in-sync replicas',
    sample: ['', 'ISR'],
    meaning: 'The leader, and the followers that keep up with it.',
  },
  leader: {
    name: 'leader, follower',
    meaning: 'Each row is a replica on one broker. Clients use the leader, which followers copy.',
  },
  offset: {
    name: 'offset',
    meaning: 'The position of a record in its partition, counted from 0.',
  },
  quorum: {
    name: 'voters elect the active controller; each election starts an epoch',
    sample: ['pill coordinate', 'Vote'],
    meaning: 'A majority of the voters must agree on the leader and on each metadata record.',
  },
  observer: {
    name: 'observer',
    meaning: 'A broker that fetches the metadata log, but does not vote.',
  },
} as const satisfies Record<string, Term>

export type TermName = keyof typeof TERMS

const BASIC: readonly TermName[] = [
  'record',
  'highWatermark',
  'pending',
  'message',
  'ack',
  'leader',
  'offset',
]

export function termsIn(layout: Layout, hasCuts: boolean): readonly TermName[] {
  const hasFenced = layout.nodes.some(({ node }) => node.isBroker && node.isFenced)
  return [
    ...(layout.isQuorum ? (['quorum', 'observer'] as const) : BASIC),
    ...(hasCuts ? (['cut'] as const) : []),
    ...(hasFenced ? (['fenced'] as const) : []),
    ...layout.partitions.flatMap(termsOfPartition),
  ]
}

function termsOfPartition({ partition, rows, columns, lanes }: PartitionBox): readonly TermName[] {
  const terms = new Set<TermName>(partition.replicas.length > 1 ? ['isr'] : [])
  for (const { isShareGroup } of lanes) terms.add(isShareGroup ? 'shareStart' : 'committed')
  for (const { replica } of rows) {
    const { broker, down, log, truncation } = replica
    if (truncation !== undefined) terms.add('truncated')
    if (log === null) continue
    if (log.isLeader && broker !== partition.leader && down === undefined) terms.add('stale')
    if (log.lastStable < log.highWatermark) terms.add('lastStable')
    if (log.epochs.some(([epoch]) => epoch > 0)) terms.add('epoch')
    for (const column of columns) {
      const slot = slotOf(log, column)
      if (slot.kind === 'gap' || slot.kind === 'deleted') terms.add(slot.kind)
      if (slot.kind !== 'record') continue
      const { marker, transaction } = slot.cell
      if (marker !== undefined) terms.add('marker')
      if (transaction === 'open' || transaction === 'aborted') terms.add(transaction)
      if (isTombstone(slot.cell)) terms.add('tombstone')
    }
  }
  return [...terms]
}
