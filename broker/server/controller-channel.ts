import { ConnectionError, TimeoutError } from '../../src/base/errors.ts'
import { SwitchableConnection, type ClientConnection } from '../../src/client/network/connection.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { Address, Network } from '../../src/ports/network.ts'
import type { Api, Input } from '../../src/wire/schema.ts'
import { hasNotControllerError } from '../../src/wire/error-response.ts'
import type { ControllerSender } from '../api/request-context.ts'

export interface ControllerChannelOptions {
  readonly network: Network
  readonly clock: Clock
  readonly clientId: string
  /** The address of the active controller; null while the leader is unknown. */
  readonly controllerAddress: () => Address | null
  readonly retryBackoffMs: number
}

interface Pending {
  /** The next retry delay. It starts low because failover is fast, and doubles to the backoff. */
  waitMs: number
  readonly deadlineMs: number
  readonly send: (connection: ClientConnection, remainingMs: number) => void
  readonly fail: (error: Error) => void
  readonly apiName: string
}

const FIRST_WAIT_MS = 2
/** Beyond this many requests waiting for a controller, further ones fail. */
const MAX_WAITING = 1000

/**
 * Sends a broker's requests to the active controller, like Kafka's NodeToControllerChannelManager.
 * A request is retried until its timeout while there is no leader or the error is NOT_CONTROLLER.
 */
export class ControllerChannel implements ControllerSender {
  readonly #options: ControllerChannelOptions
  readonly #waiting = new Map<Pending, Timer>()
  readonly #connection: SwitchableConnection
  #isClosed = false

  constructor(options: ControllerChannelOptions) {
    this.#options = options
    this.#connection = new SwitchableConnection(options)
  }

  send<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: (error: Error | null, response: Res | null) => void,
  ): void {
    const pending: Pending = {
      waitMs: this.#firstWaitMs,
      deadlineMs: this.#options.clock.monoMs() + timeoutMs,
      apiName: api.name,
      fail: (error) => {
        done(error, null)
      },
      send: (connection, remainingMs) => {
        connection.request(api, version, body, remainingMs, (error, response) => {
          if (this.#isClosed) done(new ConnectionError('The node is shutting down'), null)
          else if (error !== null || hasNotControllerError(response)) this.#retryLater(pending)
          else done(null, response)
        })
      },
    }
    this.#attempt(pending)
  }

  /** Immediately retries the waiting requests against the new leader. */
  leaderChanged(): void {
    this.#connection.close()
    if (this.#options.controllerAddress() === null) return
    for (const pending of this.#takeWaiting()) {
      pending.waitMs = this.#firstWaitMs
      this.#attempt(pending)
    }
  }

  close(): void {
    this.#isClosed = true
    this.#connection.close()
    for (const pending of this.#takeWaiting()) {
      pending.fail(new ConnectionError('The node is shutting down'))
    }
  }

  get #firstWaitMs(): number {
    return Math.min(FIRST_WAIT_MS, this.#options.retryBackoffMs)
  }

  #attempt(pending: Pending): void {
    const remainingMs = pending.deadlineMs - this.#options.clock.monoMs()
    if (this.#isClosed || remainingMs <= 0) {
      pending.fail(new TimeoutError(`${pending.apiName} timed out waiting for the controller`))
      return
    }
    const connection = this.#connection.to(this.#options.controllerAddress())
    if (connection === null) this.#retryLater(pending)
    else pending.send(connection, remainingMs)
  }

  #retryLater(pending: Pending): void {
    if (this.#waiting.size >= MAX_WAITING) {
      pending.fail(
        new ConnectionError(
          `${pending.apiName} failed: ${MAX_WAITING} requests are already waiting for the controller`,
        ),
      )
      return
    }
    const { clock, retryBackoffMs } = this.#options
    const { waitMs } = pending
    pending.waitMs = Math.min(2 * waitMs, retryBackoffMs)
    const timer = clock.after(waitMs, 'controller-channel.retry', () => {
      this.#waiting.delete(pending)
      this.#attempt(pending)
    })
    this.#waiting.set(pending, timer)
  }

  #takeWaiting(): readonly Pending[] {
    for (const timer of this.#waiting.values()) this.#options.clock.cancel(timer)
    const waiting = [...this.#waiting.keys()]
    this.#waiting.clear()
    return waiting
  }
}
