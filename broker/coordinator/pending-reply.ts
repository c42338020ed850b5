import type { ErrorCode } from '../../src/wire/error-codes.ts'
import type { Reply } from './outcome.ts'

export interface Responder<Answer> {
  respond(answer: Answer): void
  /** Builds this request's error response. */
  onError(error: ErrorCode): Answer
}

/** A response that is built but may have to wait for a commit. */
export interface DecidedAnswer {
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
export class PendingReply<Answer> implements Reply<Answer>, OpenReply {
  readonly #responder: Responder<Answer>
  readonly #open: Set<OpenReply>
  readonly #decide: (answer: DecidedAnswer) => void
  #isDecided = false

  /** Stays in `open` until the response is sent. The callback queues the response for the host. */
  constructor(
    responder: Responder<Answer>,
    open: Set<OpenReply>,
    decide: (answer: DecidedAnswer) => void,
  ) {
    this.#responder = responder
    this.#open = open
    this.#decide = decide
    open.add(this)
  }

  send(answer: Answer): void {
    this.#decideOnce(answer, false)
  }

  fail(error: ErrorCode): void {
    this.#decideOnce(this.#responder.onError(error), true)
  }

  /** Responds immediately. The response must not depend on uncommitted state. */
  sendNow(answer: Answer): void {
    this.#isDecided = true
    this.#deliver(answer)
  }

  abort(error: ErrorCode): void {
    this.#isDecided = true
    this.#deliver(this.#responder.onError(error))
  }

  #decideOnce(answer: Answer, isError: boolean): void {
    if (this.#isDecided) return
    this.#isDecided = true
    this.#decide({
      isError,
      deliver: () => this.#deliver(answer),
      deliverError: (error) => this.#deliver(this.#responder.onError(error)),
    })
  }

  #deliver(answer: Answer): void {
    if (this.#open.delete(this)) this.#responder.respond(answer)
  }
}
