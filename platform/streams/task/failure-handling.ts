import { inspect } from 'node:util'
import { TimeoutError } from '../../../src/base/errors.ts'
import { clearTimeout, setTimeout } from '../../../src/real/system-timers.ts'
import { RecordError, type ExceptionHandlerResult, type FailedRecord } from '../api/errors.ts'
import type { RecordOrigin, StreamsRecord } from '../api/record.ts'
import { defaultDeadLetter, serializeDeadLetter } from './dead-letters.ts'
import type { OutputRecord, TaskEnvironment } from './task-environment.ts'

type HandlerKind = 'deserialization' | 'processing' | 'production'

/** Calls the exception handlers for a task or a producer, and writes their dead letters. */
export class FailureHandling {
  /** Whether a handler's promise is unsettled, or has led to an error that `throwIfFailed` throws. */
  isPending = false
  readonly #environment: TaskEnvironment
  /** Null for global stores. Every instance reads their records, and no commit covers them. */
  readonly #send: ((record: OutputRecord) => void) | null
  readonly #onSettled: () => void
  /** One for each unsettled promise. */
  readonly #timers = new Set<NodeJS.Timeout>()
  #error: Error | null = null

  constructor(
    environment: TaskEnvironment,
    send: ((record: OutputRecord) => void) | null,
    onSettled = environment.scheduler.wake,
  ) {
    this.#environment = environment
    this.#send = send
    this.#onSettled = onSettled
  }

  /** Throws `error` unless the handler responds with `continue` or returns a promise. */
  handle(
    kind: HandlerKind,
    error: RecordError,
    record: StreamsRecord<unknown, unknown>,
    origin: RecordOrigin | null,
  ): void {
    const handler = this.#environment[`${kind}ExceptionHandler`]
    const failed = {
      ...record,
      sourceRawKey: origin?.key ?? null,
      sourceRawValue: origin?.value ?? null,
    }
    let result: unknown
    try {
      result = handler === undefined ? 'fail' : handler(error, failed)
    } catch (cause) {
      throw handlerError(error, cause)
    }
    if (isPromise(result)) this.#await(result, error, failed)
    else this.#apply(result, error, failed)
  }

  throwIfFailed(): void {
    if (this.#error !== null) throw this.#error
  }

  /** Ignores the responses that are still to come. */
  close(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
  }

  #await(promise: PromiseLike<unknown>, error: RecordError, record: FailedRecord): void {
    const timeoutMs = this.#environment.scheduler.defaultTimeoutMs
    const settle = (action: () => void): void => {
      if (!this.#timers.delete(timer)) return
      clearTimeout(timer)
      try {
        action()
      } catch (failure) {
        this.#error ??= failure as Error
      }
      this.isPending = this.#timers.size > 0 || this.#error !== null
      this.#onSettled()
    }
    const fail = (cause: unknown): void =>
      settle(() => {
        throw handlerError(error, cause)
      })
    const timer = setTimeout(() => {
      fail(new TimeoutError(`the exception handler timed out after ${timeoutMs} ms`))
    }, timeoutMs)
    this.#timers.add(timer)
    this.isPending = true
    Promise.resolve(promise).then(
      (result) => settle(() => this.#apply(result, error, record)),
      fail,
    )
  }

  #apply(result: unknown, error: RecordError, record: FailedRecord): void {
    let decision: Decision
    let letters: OutputRecord[]
    try {
      decision = this.#decisionOf(result, error, record)
      letters = decision.deadLetterQueueRecords.map((each) =>
        serializeDeadLetter(each, error.record),
      )
    } catch (cause) {
      throw handlerError(error, cause)
    }
    for (const letter of letters) this.#send?.(letter)
    if (decision.response === 'fail') throw error
    const topics = [...new Set(letters.map(({ topic }) => topic))].join(', ')
    const note =
      this.#send === null
        ? ' of a global store, without a dead letter'
        : `, with a dead letter for ${topics}`
    const message = `Skipped a record${topics === '' ? '' : note}. ${error.message}`
    this.#environment.onSkipped({ record: error.record, message, error })
  }

  #decisionOf(result: unknown, error: RecordError, record: FailedRecord): Decision {
    if (isResponse(result)) {
      const topic = this.#environment.deadLetterQueueTopic
      if (topic === undefined) return { response: result, deadLetterQueueRecords: [] }
      if (topic === error.record?.topic) {
        throw new Error(
          'the record is from the dead letter queue, and writing it there again would never end',
        )
      }
      return { response: result, deadLetterQueueRecords: [defaultDeadLetter(topic, error, record)] }
    }
    const { response, deadLetterQueueRecords } = (result ?? {}) as Partial<Decision>
    if (isResponse(response) && Array.isArray(deadLetterQueueRecords)) return result as Decision
    const isObject = typeof result === 'object' && result !== null
    const expected = isObject
      ? '{ response: "continue" or "fail", deadLetterQueueRecords: [...] }'
      : '"continue" or "fail"'
    const found = typeof result === 'string' ? result : inspect(result, { depth: 0 })
    throw new TypeError(`an exception handler must return ${expected}, not ${found}`)
  }
}

type Decision = Exclude<ExceptionHandlerResult, string>

function isResponse(value: unknown): value is Decision['response'] {
  return value === 'continue' || value === 'fail'
}

function handlerError(error: RecordError, cause: unknown): RecordError {
  return new RecordError(error.code, `handle the error "${error.message}"`, error.record, cause)
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === 'function'
}
