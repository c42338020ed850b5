type Log = { topic: string; partition: number }

export interface StorageEvents {
  /** A new active segment was created. */
  'log.rolled': Log & { baseOffset: number }
  /** The log was truncated from end offset `from` to `to`. */
  'log.truncated': Log & { from: number; to: number }
  /** The log start offset advanced. */
  'log.start-raised': Log & { logStartOffset: number }
  /** The oldest `count` segments were deleted. */
  'log.segments-deleted': Log & { count: number; logStartOffset: number }
  /** The log cleaner swapped in a compacted segment. */
  'log.segment-compacted': Log & { baseOffset: number; endOffset: number; sizeBytes: number }
  /** The log cleaner finished compacting up to offset `cleanedTo`. */
  'log.compacted': Log & { cleanedTo: number; bytesBefore: number; bytesAfter: number }
  /** The log cleaner gave up on a corrupt log. */
  'log.uncleanable': Log & { problem: string }
  /** A follower appended a batch that fails its producer state validation. */
  'log.odd-producer': Log & { offset: number; problem: string }
  /** An fsync failed with the POSIX error `code`. */
  'log.flush-failed': Log & { code: string }
  /** A disk operation failed or found corrupt data. */
  'log.storage-error': Log & { code: string; problem: string }
  /** Recovery completed an interrupted swap of a compacted segment. */
  'log.swap-finished': Log & { baseOffset: number; endOffset: number }
  /** Recovery is scanning an unflushed segment after an unclean shutdown. */
  'log.segment-recovered': Log & { baseOffset: number; recoveryPoint: number }
  /** Recovery is rebuilding a segment's missing or invalid indexes. */
  'log.index-rebuilt': Log & { baseOffset: number; problem: string }
  /** Recovery truncated invalid bytes from the end of a segment. */
  'log.tail-cut': Log & { endOffset: number; cutBytes: number; problem: string }
  /** Recovery deleted the segments that followed a truncation or a gap. */
  'log.segments-dropped': Log & { endOffset: number; baseOffsets: readonly number[] }
  /** The recovered log ends before its recovery point, so flushed records were lost. */
  'log.behind-recovery-point': Log & { endOffset: number; recoveryPoint: number }
  /** A log directory failed. */
  'log-directory.offline': { path: string; error: string }
  /** The controller acknowledged the failure of the log directory with this ID. */
  'log-directory.reported': { id: string }
  /** The log cleaner's checkpoint file was invalid and was ignored. */
  'cleaner-checkpoint.ignored': { reason: string }
  /** Apache Kafka's file of recovery points or high watermarks was invalid and was ignored. */
  'kafka-checkpoint.ignored': { reason: string }
  /** The log start offset checkpoint file was invalid and was ignored. */
  'log-start-checkpoint.ignored': { reason: string }
}
