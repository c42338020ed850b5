import { present } from '../../../../src/base/assert.ts'
import { TimeoutError } from '../../../../src/base/errors.ts'
import {
  SEQUENCE_LIMIT,
  type ProducerState,
} from '../../../../src/client/producer/producer-batch.ts'
import type { SendOperation } from '../../history/operation.ts'
import { errorNameOf, outcomeOf } from '../outcome.ts'
import type { IncarnationContext } from '../workload-actor.ts'

export type SendFields = Omit<SendOperation, 'op' | 'producerId' | 'producerEpoch'>

type Recorder = Pick<IncarnationContext, 'history' | 'process'>

const UNKNOWN_SESSION = { producerId: -1, producerEpoch: -1 } as const

/** Records the send of one record: invoked at its first attempt, and completed exactly once. */
export class RecordedSend {
  readonly fields: SendFields
  readonly #context: Recorder
  #operation: SendOperation
  #index: number | null = null
  #isInFlight = false
  #mayBeWritten = false
  #lastError: Error | null = null

  constructor(context: Recorder, fields: SendFields) {
    this.#context = context
    this.fields = fields
    this.#operation = { op: 'send', ...fields, ...UNKNOWN_SESSION }
  }

  /** `position` is the record's index in the batch. */
  onAttempt(state: ProducerState | null, position: number): void {
    const { producerId, producerEpoch } = this.#operation
    const isSameSession = state?.producerId === producerId && state.epoch === producerEpoch
    if (state !== null && !isSameSession) {
      // Like Java's producer, the client resends an out-of-order batch in a new epoch. If an earlier
      // attempt may have been written, the record is in two sessions and may be in the log twice.
      const session = this.#mayBeWritten
        ? UNKNOWN_SESSION
        : {
            producerId: state.producerId,
            producerEpoch: state.epoch,
            sequence: (state.baseSequence + position) % SEQUENCE_LIMIT,
          }
      this.#operation = { op: 'send', ...this.fields, ...session }
    }
    this.#isInFlight = true
    this.#invoke()
  }

  onResult(error: Error | null): void {
    this.#isInFlight = false
    this.#lastError = error
    if (error === null || outcomeOf('send', error) === 'info') this.#mayBeWritten = true
  }

  /** Takes the result that the client returns to the application. */
  complete(error: Error | null, offset: number): void {
    if (error === null && this.#lastError === null) return this.#end('ok', { offset })
    // A record that expired while it waited for a leader says nothing about the cluster.
    if (this.#index === null && error instanceof TimeoutError) return
    const kind = this.#mayBeWritten || this.#isInFlight ? 'info' : 'fail'
    // The client reports DUPLICATE_SEQUENCE_NUMBER as a success, but the offset is unknown.
    this.#end(kind, { error: errorNameOf(present(this.#lastError ?? error, 'an error')) })
  }

  abandon(): void {
    if (this.#index !== null) this.#end('info', { error: 'CLIENT_CRASHED' })
  }

  #invoke(): number {
    const { history, process } = this.#context
    this.#index ??= history.invoke(process, this.#operation)
    return this.#index
  }

  #end(kind: 'ok' | 'fail' | 'info', result: Pick<SendOperation, 'offset' | 'error'>): void {
    const { history, process } = this.#context
    history.end(this.#invoke(), process, kind, { ...this.#operation, ...result })
  }
}
