import { ConfigError } from '../../../../src/base/errors.ts'
import { checkIntegerOption } from '../../../../src/base/option-checks.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { checkOptions } from './arguments.ts'
import type { StorageOptions } from './options.ts'

const MAX = Number.MAX_SAFE_INTEGER
const BUFFER_OPTIONS = ['maxRecords', 'maxBytes', 'logging']

/** The limits apply to each task's buffer, which is kept in memory. */
export interface BufferOptions extends Pick<StorageOptions, 'logging'> {
  /** The largest number of buffered keys. Default: no limit. */
  readonly maxRecords?: number
  /** The largest total size of the serialized records. Default: no limit. */
  readonly maxBytes?: number
}

export interface TimeLimitOptions extends BufferOptions {
  /** `emitEarly` (default) emits the oldest updates; `shutDown` stops the application. */
  readonly whenFull?: 'emitEarly' | 'shutDown'
}

export type SuppressionKind = 'untilWindowCloses' | 'untilTimeLimit'

/** Describes how long `KTable.suppress` buffers updates. */
export class Suppressed<Kind extends SuppressionKind = SuppressionKind> {
  readonly kind: Kind
  /** 0 for `untilWindowCloses`, which waits for the grace period of the window. */
  readonly timeLimitMs: number
  readonly maxRecords: number
  readonly maxBytes: number
  readonly whenFull: 'emitEarly' | 'shutDown'
  readonly logging: StorageOptions['logging']

  private constructor(kind: Kind, timeLimitMs: number, options: TimeLimitOptions) {
    const { maxRecords = MAX, maxBytes = MAX, whenFull = 'emitEarly' } = options
    if (whenFull !== 'emitEarly' && whenFull !== 'shutDown') {
      throw new ConfigError(
        `Option "whenFull" must be "emitEarly" or "shutDown", not ${describeValue(whenFull)}`,
      )
    }
    this.kind = kind
    this.timeLimitMs = checkIntegerOption('timeLimitMs', timeLimitMs, 0, MAX)
    this.maxRecords = checkIntegerOption('maxRecords', maxRecords, 0, MAX)
    this.maxBytes = checkIntegerOption('maxBytes', maxBytes, 0, MAX)
    this.whenFull = whenFull
    this.logging = options.logging
  }

  /** Emits only the final result of each window. A full buffer stops the application. */
  static untilWindowCloses(options: BufferOptions = {}): Suppressed<'untilWindowCloses'> {
    checkOptions('Suppressed.untilWindowCloses()', options, BUFFER_OPTIONS)
    return new Suppressed('untilWindowCloses', 0, { ...options, whenFull: 'shutDown' })
  }

  /** Emits a key's latest update `timeLimitMs` of stream time after its first buffered update. */
  static untilTimeLimit(
    timeLimitMs: number,
    options: TimeLimitOptions = {},
  ): Suppressed<'untilTimeLimit'> {
    checkOptions('Suppressed.untilTimeLimit()', options, [...BUFFER_OPTIONS, 'whenFull'])
    return new Suppressed('untilTimeLimit', timeLimitMs, options)
  }
}
