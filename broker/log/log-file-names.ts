import type { Offset } from '../../src/base/ids.ts'

export const EPOCH_CHECKPOINT_FILE = 'leader-epoch-checkpoint'
export const PARTITION_METADATA_FILE = 'partition.metadata'
/** A replacement file that is still being written. */
export const TEMPORARY_SUFFIX = '.tmp'

/** A segment file awaiting removal. */
export const DELETED_SUFFIX = '.deleted'
/** A segment that compaction is still writing. */
export const CLEANED_SUFFIX = '.cleaned'
/** A complete, synced compacted segment that is about to replace its originals. */
export const SWAP_SUFFIX = '.swap'
/** The log comes last, so a segment renamed in this order is complete once its log is renamed. */
export const SEGMENT_KINDS = ['txnindex', 'timeindex', 'index', 'log'] as const

const OFFSET_DIGITS = 20
const SEGMENT_FILE = /^(\d{20})\.(log|index|timeindex|txnindex|snapshot)$/
/** Files left by a crash during a deletion, compaction or atomic replacement. */
const LEFT_OVER = /\.(deleted|cleaned|tmp)$/

export type SegmentFileKind = 'log' | 'index' | 'timeindex' | 'txnindex' | 'snapshot'

export interface SegmentFileName {
  readonly offset: Offset
  readonly kind: SegmentFileKind
}

/** For example `00000000000000000042.log`. Snapshots use the end offset, others the base offset. */
export function segmentFileName(offset: Offset, kind: SegmentFileKind): string {
  return `${String(offset).padStart(OFFSET_DIGITS, '0')}.${kind}`
}

/** Returns null if the name is not that of a segment file. */
export function parseSegmentFileName(name: string): SegmentFileName | null {
  const parts = SEGMENT_FILE.exec(name)
  if (parts === null) return null
  const offset = Number(parts[1])
  if (!Number.isSafeInteger(offset)) return null
  return { offset, kind: parts[2] as SegmentFileKind }
}

export function isLeftOver(name: string): boolean {
  return LEFT_OVER.test(name)
}
