// Decides which errors fail the task, and which ones `errors.tolerance` covers.
import { ConnectError, DataError, type PluginMode } from '../../../connect/api/index.ts'
import type { BadRecords, JavaSink, JavaTolerance } from '../../common/bad-records.ts'

export const JAVA_SINK: JavaSink = { name: "Confluent's JDBC sink", tolerance: 'reports' }

/** The table or the database rejects a record. Confluent's sink reports only these errors. */
export class RejectedRowError extends DataError {}

/** No record can be written to the table. */
export class UnusableTableError extends ConnectError {}

export function javaToleranceOf(error: unknown): JavaTolerance {
  const isRejected = error instanceof RejectedRowError || error instanceof UnusableTableError
  return isRejected || !(error instanceof ConnectError) ? 'reports' : 'fails'
}

/** Whether Confluent's sink would report the record and continue, even if it is not at fault. */
export function isReportedByJava(error: unknown, badRecords: BadRecords): boolean {
  return badRecords.areTolerated && badRecords.areReported && javaToleranceOf(error) === 'reports'
}

/** Whether the error counts against its record. Otherwise it fails the task. */
export function isRecordError(error: unknown, badRecords: BadRecords, mode: PluginMode): boolean {
  if (error instanceof DataError) return true
  return mode.strict === true && isReportedByJava(error, badRecords)
}
