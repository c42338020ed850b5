import {
  DataError,
  rejectDifference,
  type PluginContext,
  type Properties,
  type SinkRecord,
  type SinkTaskContext,
} from '../../connect/api/index.ts'
import type { BadRecords } from '../common/bad-records.ts'
import type { CommonValues } from './common-settings.ts'
import type { ErrorHandling, ErrorPolicy, SearchSinkOptions } from './sink-options.ts'

export const REPORTED_WITHOUT_TOLERANCE =
  "A record that behavior.on.* or drop.invalid.message skips is not reported here. Confluent's Elasticsearch sink reports it to the error log or dead letter queue, which fails the task unless errors.tolerance=all"

type ReportingContext = PluginContext & Pick<SinkTaskContext, 'errantRecords'>

interface Decision {
  readonly isReported: boolean
  readonly isLogged: boolean
  readonly failure: Error | null
}

/** `behavior.on.*` defaults to `fail`, but only an explicit `fail` overrides `errors.tolerance`. */
export function errorPolicyOf(properties: Properties, name: string): ErrorPolicy {
  return (properties[name]?.trim().toLowerCase() ?? 'unset') as ErrorPolicy
}

export function alwaysSkips({ policy }: ErrorHandling): boolean {
  return policy === 'ignore' || policy === 'warn'
}

/** Reads the error settings that both connectors have. */
export function readErrorHandling(
  settings: CommonValues & { readonly 'behavior.on.null.values': string },
  properties: Properties,
  { alwaysReports }: Pick<ErrorHandling, 'alwaysReports'>,
): Pick<SearchSinkOptions, 'onNullValue' | 'onInvalidRecord' | 'onMalformedDocument'> {
  const handle = (policy: ErrorPolicy): ErrorHandling => ({ policy, alwaysReports })
  const dropsInvalid = settings['drop.invalid.message']
  const nullValues = settings['behavior.on.null.values'].toLowerCase()
  const nullFailure = dropsInvalid ? 'warn' : errorPolicyOf(properties, 'behavior.on.null.values')
  return {
    onNullValue:
      nullValues === 'delete' ? 'delete' : handle(nullValues === 'fail' ? nullFailure : 'ignore'),
    onInvalidRecord: handle(dropsInvalid ? 'warn' : 'unset'),
    onMalformedDocument: handle(errorPolicyOf(properties, 'behavior.on.malformed.documents')),
  }
}

/** Applies the `behavior.on.*` settings and `errors.tolerance`. */
export class RejectedRecords {
  readonly #context: ReportingContext
  readonly #badRecords: BadRecords

  constructor(badRecords: BadRecords, context: ReportingContext) {
    this.#context = context
    this.#badRecords = badRecords
  }

  /**
   * Throws if the task must fail. Otherwise it may return the write to the dead letter queue. The
   * worker awaits that before `preCommit`, which is too early for a record rejected during it.
   */
  reject(record: SinkRecord, handling: ErrorHandling, problem: string): Promise<void> | undefined {
    const { originalTopic, originalPartition, offset } = record
    const text = `Cannot write offset ${offset} of ${originalTopic}-${originalPartition}: ${problem}`
    const { isReported, isLogged, failure } = this.decide(handling, text)

    const reporter = isReported ? this.#context.errantRecords : null
    const written = reporter?.report(record, new DataError(text))
    // The worker fails the task if the write fails, so the caller may ignore the promise.
    written?.catch(() => undefined)

    if (failure !== null) throw failure
    if (isLogged) this.#context.warn(`${text} (skipped)`)
    return written
  }

  /** Throws in strict mode if only the Java connector would fail. */
  protected decide({ policy, alwaysReports }: ErrorHandling, problem: string): Decision {
    const { areTolerated, areReported } = this.#badRecords
    const followsTolerance = policy === 'report' || policy === 'unset'
    const fails = policy === 'fail' || (followsTolerance && !areTolerated)

    if (policy === 'unset') this.#badRecords.compareWithJava(new DataError(problem), 'fails')
    if (!fails && alwaysReports && areReported && !areTolerated) {
      rejectDifference(this.#context, REPORTED_WITHOUT_TOLERANCE)
    }

    return {
      isReported: followsTolerance || (alwaysReports && areTolerated),
      isLogged: policy === 'warn' || (followsTolerance && !areReported),
      failure: fails ? new DataError(problem) : null,
    }
  }
}
