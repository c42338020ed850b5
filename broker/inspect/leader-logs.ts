import { messageOf } from '../../src/base/errors.ts'
import { ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import { readBatchHeader, readRecords, type BatchHeader } from '../../src/wire/record-batch.ts'
import { scanBatches } from '../log/batch-scan.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { NodeView } from './node-view.ts'
import { digestBatch, type Digested } from '../../src/wire/record-digests.ts'

/** A summary of a partition's log on its leader, for the fixture's checks. */
export interface LeaderLog extends LogContents {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly lastStableOffset: number
  readonly endOffset: number
  /** Compaction may have removed records below this offset. */
  readonly compactedTo: number
}

interface LogContents {
  /** Without control batches. */
  readonly batches: readonly LoggedBatch[]
  /** Whether any offset between the start and the end has no record. */
  readonly hasGaps: boolean
  /** Why the log could not be read to its end. */
  readonly corruption: string | null
}

export interface LoggedBatch
  extends Digested, Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'> {
  readonly offset: number
  /** The number of records before compaction. */
  readonly span: number
  /** The original indexes of the records that compaction kept; null if it kept all. */
  readonly keptIndexes: readonly number[] | null
  isAborted: boolean
}

/** Reads the partitions of these topics that this node leads. */
export function readLeaderLogs(view: NodeView, topics: readonly string[]): readonly LeaderLog[] {
  const wanted = new Set(topics)
  const led = view.partitions().filter(({ isLeader, topic }) => isLeader && wanted.has(topic))
  return led.map(({ topic, topicId, partition, leaderEpoch, log }) => ({
    topic,
    topicId,
    partition,
    leader: view.nodeId,
    leaderEpoch,
    startOffset: log.logStartOffset,
    lastStableOffset: log.lastStableOffset,
    endOffset: log.logEndOffset,
    compactedTo: log.compactedTo,
    ...readContents(log),
  }))
}

function readContents(log: PartitionLog): LogContents {
  const batches: LoggedBatch[] = []
  const openTransactions = new Map<number, LoggedBatch[]>()
  let missing = log.logEndOffset - log.logStartOffset
  const onBatch = (buffer: Buffer, at: number): boolean => {
    const header = readBatchHeader(buffer, at)
    if (header.lastOffset < log.logStartOffset) return true
    const { baseOffset: offset, producerId, producerEpoch, baseSequence } = header
    missing -= header.recordCount - Math.max(0, log.logStartOffset - offset)
    const open = openTransactions.get(producerId) ?? []
    if (header.isControl) {
      const [marker] = readRecords(buffer, at)
      const isAborted = marker !== undefined && controlTypeOf(marker) === ControlType.ABORT
      for (const batch of open.splice(0)) batch.isAborted = isAborted
      return true
    }
    const { digests, offsetDeltas } = digestBatch(header, buffer, at)
    const span = header.lastOffsetDelta + 1
    const keptIndexes = offsetDeltas.length === span ? null : offsetDeltas
    const producer = { producerId, producerEpoch, baseSequence }
    const batch = { offset, span, digests, keptIndexes, isAborted: false, ...producer }
    batches.push(batch)
    if (header.isTransactional) {
      open.push(batch)
      openTransactions.set(producerId, open)
    }
    return true
  }
  let corruption: string | null = null
  try {
    for (const { log: file, sizeBytes: end } of log.inspect().segments) {
      corruption ??= scanBatches(file, {
        from: 0,
        end,
        load: 'all',
        checksCrc: true,
        onBatch,
      }).problem
    }
  } catch (error) {
    corruption = messageOf(error)
  }
  return { batches, hasGaps: missing > 0, corruption }
}
