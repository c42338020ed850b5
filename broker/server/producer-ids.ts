import { ErrorCode } from '../../src/wire/error-codes.ts'
import { allocateProducerIdsApi } from '../../src/wire/messages/67-allocate-producer-ids.ts'
import type { ControllerSender, ProducerIdSource } from '../api/request-context.ts'

export interface ProducerIdsOptions {
  readonly brokerId: number
  readonly brokerEpoch: () => number
  readonly channel: ControllerSender
  readonly timeoutMs: number
}

type Waiter = (errorCode: number, producerId: number) => void

const MAX_WAITERS = 10_000

/** Allocates producer ids from a block, and requests a new block when it runs out (KIP-730). */
export class ProducerIds implements ProducerIdSource {
  readonly #options: ProducerIdsOptions
  readonly #waiters: Waiter[] = []
  #nextId = 0
  #endId = 0
  #isRequestInFlight = false

  constructor(options: ProducerIdsOptions) {
    this.#options = options
  }

  next(done: Waiter): void {
    if (this.#nextId < this.#endId) {
      this.#nextId += 1
      done(ErrorCode.NONE, this.#nextId - 1)
      return
    }
    if (this.#waiters.length >= MAX_WAITERS) {
      done(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1)
      return
    }
    this.#waiters.push(done)
    if (!this.#isRequestInFlight) this.#requestBlock()
  }

  #requestBlock(): void {
    const { brokerId, brokerEpoch, channel, timeoutMs } = this.#options
    this.#isRequestInFlight = true
    const body = { brokerId, brokerEpoch: brokerEpoch() }
    channel.send(allocateProducerIdsApi, 0, body, timeoutMs, (error, response) => {
      this.#isRequestInFlight = false
      if (error === null && response !== null && response.errorCode === ErrorCode.NONE) {
        this.#nextId = response.producerIdStart
        this.#endId = response.producerIdStart + response.producerIdLen
      }
      this.#serve()
    })
  }

  #serve(): void {
    const isEmpty = this.#nextId >= this.#endId
    const waiters = this.#waiters.splice(0)
    for (const waiter of waiters) {
      if (isEmpty) waiter(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, -1)
      else this.next(waiter)
    }
  }
}
