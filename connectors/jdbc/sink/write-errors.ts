// Decides which errors fail the task, and which ones `errors.tolerance` covers.
import { ConnectError, DataError, type PluginMode } from '../../../connect/api/index.ts'
import type { BadRecords, OriginalTolerance } from '../../common/bad-records.ts'

/** The table or the database rejects a record. The original reports these, and fails on others. */
export class RejectedRowError extends DataError {}

/** No record can be written to the table. */
export class UnusableTableError extends ConnectError {}

export function originalToleranceOf(error: unknown): OriginalTolerance {
  const isRejected = error instanceof RejectedRowError || error instanceof UnusableTableError
  return isRejected || !(error instanceof ConnectError) ? 'reports' : 'fails'
}

/** Whether the original would report the record and continue, even if the record is not at fault. */
export function isReportedByOriginal(error: unknown, badRecords: BadRecords): boolean {
  return (
    badRecords.areTolerated && badRecords.areReported && originalToleranceOf(error) === 'reports'
  )
}

/** Whether the error counts against its record. Otherwise it fails the task. */
export function isRecordError(error: unknown, badRecords: BadRecords, mode: PluginMode): boolean {
  if (error instanceof DataError) return true
  return mode.strict === true && isReportedByOriginal(error, badRecords)
}
