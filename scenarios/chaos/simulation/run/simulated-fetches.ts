// Lets a fault hold the Fetch requests of a simulated service, and shorten their responses.
import type { RequestExchange } from '../../../../broker/index.ts'
import { shortenResponse, type FetchBody } from '../../../../src/wire/shorten-fetch.ts'
import { CONSUME_MS, type FetchControl } from '../../faults/input-transactions.ts'
import type { InputLog } from '../../input/input-log.ts'
import type { RunClock } from '../../run-clock.ts'

const POLL_MS = 20

type Respond = Parameters<RequestExchange['handle']>[0]

export class SimulatedFetches implements FetchControl {
  readonly #clock: RunClock
  #mode: 'usual' | 'held' | 'one-batch' = 'usual'

  constructor(clock: RunClock) {
    this.#clock = clock
  }

  /** Passes a request of the service to its broker. */
  handle(exchange: RequestExchange, respond: Respond): void {
    if (exchange.api !== 'Fetch') return exchange.handle(respond)
    if (this.#mode === 'held')
      return void exchange.clock.after(POLL_MS, 'fault.hold', () => this.handle(exchange, respond))

    exchange.handle((response) => {
      if (this.#mode === 'usual' || response === null || response === 'close')
        return respond(response)

      // A request that was already waiting at the broker must not see a part of the change.
      const decoded = exchange.asDecoded(response) as FetchBody
      shortenResponse(decoded, ([first]) => (this.#mode === 'held' ? 0 : first))
      respond(decoded)
    })
  }

  async whileLagging(_log: InputLog, change: () => Promise<void>): Promise<void> {
    this.#mode = 'held'
    await change()
    this.#mode = 'usual'
  }

  limitToOneBatch(): { remove(): void } {
    this.#mode = 'one-batch'
    return { remove: () => void (this.#mode = 'usual') }
  }

  /** Virtual time is cheap, so this always waits for the full limit. */
  awaitDone(): Promise<void> {
    return this.#clock.sleep(CONSUME_MS)
  }
}
