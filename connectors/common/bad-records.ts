import type { Properties, SinkRecord, SinkTaskContext } from '../../connect/api/plugin-types.ts'

/** Applies `errors.tolerance` to the records that a sink cannot write. */
export class BadRecords {
  readonly areTolerated: boolean
  readonly #context: SinkTaskContext

  constructor(properties: Properties, context: SinkTaskContext) {
    this.areTolerated = properties['errors.tolerance']?.trim().toLowerCase() === 'all'
    this.#context = context
  }

  /**
   * Sends the record to the dead letter queue and the error log, or skips it with a warning if the
   * connector has neither. Throws unless `errors.tolerance=all`. The next offset commit waits for
   * the dead letter queue, so the caller need not.
   */
  report(record: SinkRecord, error: Error): void {
    const reporter = this.#context.errantRecords
    if (reporter !== null) {
      // The worker fails the task if the write fails.
      reporter.report(record, error).catch(() => undefined)
      return
    }
    if (!this.areTolerated) throw error
    const { originalTopic, originalPartition, offset } = record
    this.#context.warn(
      `Skipped offset ${offset} of ${originalTopic}-${originalPartition}: ${error.message}`,
    )
  }
}
