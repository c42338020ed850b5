import { DataError } from '../../api/errors.ts'
import type { Properties, SinkRecord, SinkTaskContext } from '../../api/plugin-types.ts'
import { BadRecords } from '../common/bad-records.ts'
import type { CommonValues } from './common-settings.ts'
import type { ErrorHandling, ErrorPolicy, SinkOptions } from './sink-options.ts'

/** The default of a `behavior.on.*` setting is `fail`, but only an explicit one beats tolerance. */
export function errorPolicyOf(properties: Properties, name: string): ErrorPolicy {
  return (properties[name]?.trim().toLowerCase() ?? 'unset') as ErrorPolicy
}

/** Reads the error settings that both connectors have. */
export function readErrorHandling(
  settings: CommonValues & { readonly 'behavior.on.null.values': string },
  properties: Properties,
  { alwaysReports }: Pick<ErrorHandling, 'alwaysReports'>,
): Pick<SinkOptions, 'onNullValue' | 'onInvalidRecord' | 'onMalformedDocument'> {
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
  readonly #context: SinkTaskContext
  readonly #badRecords: BadRecords

  constructor(properties: Properties, context: SinkTaskContext) {
    this.#context = context
    this.#badRecords = new BadRecords(properties, context)
  }

  /**
   * Throws if the task must fail. Otherwise it may return the write to the dead letter queue. The
   * worker awaits that before `preCommit`, which is too early for a record rejected during it.
   */
  reject(
    record: SinkRecord,
    { policy, alwaysReports }: ErrorHandling,
    problem: string,
  ): Promise<void> | undefined {
    const { originalTopic, originalPartition, offset } = record
    const text = `Cannot write offset ${offset} of ${originalTopic}-${originalPartition}: ${problem}`
    const reporter = this.#context.errantRecords
    const followsTolerance = policy === 'report' || policy === 'unset'
    if (policy === 'unset') this.#badRecords.compareWithOriginal(new DataError(text), 'fails')
    const isReported = followsTolerance || (alwaysReports && this.#badRecords.areTolerated)
    const written = isReported ? reporter?.report(record, new DataError(text)) : undefined
    // The worker fails the task if the write fails, so the caller may ignore the promise.
    written?.catch(() => undefined)
    const isUnreported = followsTolerance && reporter === null
    if (policy === 'fail' || (isUnreported && !this.#badRecords.areTolerated)) {
      throw new DataError(text)
    }
    if (policy === 'warn' || isUnreported) this.#context.warn(`${text} (skipped)`)
    return written
  }
}
