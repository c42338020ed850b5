import type { Offset } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { batchLastOffset } from '../../src/wire/record-batch.ts'
import { scanBatches } from './batch-scan.ts'
import {
  parseSegmentFileName,
  SEGMENT_KINDS,
  segmentFileName,
  SWAP_SUFFIX,
  type SegmentFileKind,
} from './log-file-names.ts'

export interface SwapRecoveryOptions {
  readonly disk: Disk
  readonly directory: string
  /** The file names in the directory. */
  readonly names: readonly string[]
  /** All offsets below this were synced. */
  readonly recoveryPoint: Offset
  readonly onFinished: (baseOffset: Offset, endOffset: Offset) => void
}

/**
 * Completes an interrupted compaction and returns the resulting file names. A `.swap` log is
 * complete and durable, and replaces every segment that starts within it. One that extends past the
 * recovery point predates a truncation and is discarded; its originals still exist in that case.
 */
export function finishSwaps(options: SwapRecoveryOptions): readonly string[] {
  const { disk, directory, names } = options
  const swaps = names.filter((name) => name.endsWith(SWAP_SUFFIX))
  if (swaps.length === 0) return names
  for (const name of swaps) {
    const file = parseSegmentFileName(name.slice(0, -SWAP_SUFFIX.length))
    if (file?.kind === 'log') finishSwap(file.offset, options)
  }
  for (const name of disk.list(directory)) {
    if (name.endsWith(SWAP_SUFFIX)) disk.remove(`${directory}/${name}`)
  }
  return disk.list(directory)
}

function finishSwap(baseOffset: Offset, options: SwapRecoveryOptions): void {
  const { disk, directory, recoveryPoint, onFinished } = options
  const path = (kind: SegmentFileKind, suffix: string): string =>
    `${directory}/${segmentFileName(baseOffset, kind)}${suffix}`
  const { endOffset, isComplete } = readEnd(disk, path('log', SWAP_SUFFIX), baseOffset)
  const mayBeOld = endOffset > recoveryPoint || !isComplete
  if (mayBeOld && disk.exists(path('log', ''))) return
  for (const name of disk.list(directory).toReversed()) {
    const file = parseSegmentFileName(name)
    if (file === null || file.kind === 'snapshot') continue
    const isReplaced = file.offset > baseOffset && file.offset < endOffset
    if (isReplaced) disk.remove(`${directory}/${name}`)
  }
  for (const kind of SEGMENT_KINDS) {
    if (disk.exists(path(kind, SWAP_SUFFIX))) disk.rename(path(kind, SWAP_SUFFIX), path(kind, ''))
  }
  onFinished(baseOffset, endOffset)
}

function readEnd(
  disk: Disk,
  path: string,
  baseOffset: Offset,
): { readonly endOffset: Offset; readonly isComplete: boolean } {
  const file = disk.open(path)
  try {
    let endOffset = baseOffset
    const { problem } = scanBatches(file, {
      from: 0,
      end: file.size(),
      load: 'none',
      onBatch: (buffer, at) => {
        endOffset = batchLastOffset(buffer, at) + 1
        return true
      },
    })
    return { endOffset, isComplete: problem === null }
  } finally {
    file.close()
  }
}
