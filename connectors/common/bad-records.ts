import {
  ConnectError,
  followsJava,
  reportsErrantRecords,
  strictModeProblem,
  ToleratedError,
  type PluginContext,
  type Properties,
  type SinkRecord,
  type SinkTaskContext,
} from '../../connect/api/index.ts'

type ReportingContext = PluginContext & Pick<SinkTaskContext, 'errantRecords'>

/**
 * What the Java connector does with a bad record under `errors.tolerance=all`. One that `reports`
 * fails unless the connector has a dead letter queue or an error log.
 */
export type JavaTolerance = 'skips' | 'reports' | 'fails'

export interface JavaSink {
  readonly name: string
  readonly tolerance: JavaTolerance
}

const TOLERANT_SINK: JavaSink = { name: 'the Java connector', tolerance: 'skips' }

/** Applies `errors.tolerance` to the records that a sink cannot write. */
export class BadRecords {
  readonly areTolerated: boolean
  readonly #context: ReportingContext
  readonly #javaSink: JavaSink

  constructor(properties: Properties, context: ReportingContext, javaSink = TOLERANT_SINK) {
    this.areTolerated = properties['errors.tolerance']?.trim().toLowerCase() === 'all'
    this.#context = context
    this.#javaSink = javaSink
  }

  /** Whether the connector has a dead letter queue or an error log. */
  get areReported(): boolean {
    return this.#context.errantRecords !== null
  }

  /** Throws in strict mode if only Kafkette would tolerate this error. Otherwise it warns once. */
  compareWithJava(error: Error, tolerance = this.#javaSink.tolerance): void {
    if (!this.areTolerated || tolerance === 'skips') return
    if (tolerance === 'reports' && this.areReported) return

    const { name } = this.#javaSink
    const difference =
      tolerance === 'reports'
        ? `errors.tolerance=all skips a bad record here, but ${name} fails the task unless the connector also has errors.deadletterqueue.topic.name or errors.log.enable=true`
        : `errors.tolerance=all covers a bad record here, but ${name} fails the task on this kind of record`
    if (!followsJava(this.#context, difference)) return
    throw new ConnectError(`${strictModeProblem(difference)}. ${error.message}`, { cause: error })
  }

  /**
   * Sends the record to the dead letter queue and the error log, or skips it with a warning if the
   * connector has neither. Throws unless `errors.tolerance=all`. The next offset commit waits for
   * the dead letter queue, so the caller need not.
   */
  report(record: SinkRecord, error: Error): void {
    this.compareWithJava(error)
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

/** For a preview: `report` always throws, with a `ToleratedError` if the task would continue. */
export class PreviewBadRecords extends BadRecords {
  readonly #properties: Properties

  constructor(properties: Properties, context: PluginContext, javaSink?: JavaSink) {
    super(properties, { ...context, errantRecords: null }, javaSink)
    this.#properties = properties
  }

  override get areReported(): boolean {
    return reportsErrantRecords(this.#properties)
  }

  override report(_record: SinkRecord, error: Error): never {
    this.compareWithJava(error)
    throw this.areTolerated ? new ToleratedError(error.message, { cause: error }) : error
  }
}
