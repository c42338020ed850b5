import type { ErrorCode } from '../../src/wire/error-codes.ts'
import type { Reply } from './outcome.ts'

export interface Responder<Res> {
  respond(response: Res): void
  /** Builds this request's error response. */
  onError(error: ErrorCode): Res
}

/** A response that is built but may have to wait for a commit. */
export interface QueuedResponse {
  readonly isError: boolean
  deliver(): void
  /** Sends an error instead, because the commit failed or timed out. */
  deliverError(error: ErrorCode): void
}

export interface OpenReply {
  /** Sends an error immediately, replacing any queued response, because the shard is unloaded. */
  abort(error: ErrorCode): void
}

/** A request that is waiting for its response. */
export class PendingReply<Res> implements Reply<Res>, OpenReply {
  readonly #responder: Responder<Res>
  readonly #open: Set<OpenReply>
  readonly #enqueue: (response: QueuedResponse) => void
  #hasResponse = false

  /** Stays in `open` until the response is sent. The callback queues the response for the host. */
  constructor(
    responder: Responder<Res>,
    open: Set<OpenReply>,
    enqueue: (response: QueuedResponse) => void,
  ) {
    this.#responder = responder
    this.#open = open
    this.#enqueue = enqueue
    open.add(this)
  }

  send(response: Res): void {
    this.#enqueueOnce(response, false)
  }

  fail(error: ErrorCode): void {
    this.#enqueueOnce(this.#responder.onError(error), true)
  }

  /** Responds immediately. The response must not depend on uncommitted state. */
  sendNow(response: Res): void {
    this.#hasResponse = true
    this.#deliver(response)
  }

  abort(error: ErrorCode): void {
    this.#hasResponse = true
    this.#deliver(this.#responder.onError(error))
  }

  #enqueueOnce(response: Res, isError: boolean): void {
    if (this.#hasResponse) return
    this.#hasResponse = true
    this.#enqueue({
      isError,
      deliver: () => this.#deliver(response),
      deliverError: (error) => this.#deliver(this.#responder.onError(error)),
    })
  }

  #deliver(response: Res): void {
    if (this.#open.delete(this)) this.#responder.respond(response)
  }
}
