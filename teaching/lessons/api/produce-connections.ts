import type { ConnectionHandler, Network } from '../../../src/ports/network.ts'
import { apiByKey } from '../../../src/wire/messages/lookup.ts'

/** A request starts with its size, which the API key follows. */
const API_KEY_POSITION = 4

interface Carrier {
  /** After the client itself has closed a connection, its data may still arrive. */
  state: 'open' | 'closed' | 'broken'
  /** The number of the last Produce request on it. */
  lastRequest: number
}

/**
 * With acks=0, a broker reports an error only by closing the connection. This class tells which of a
 * producer's connections may have carried a record, and whether they have broken since.
 */
export class ProduceConnections {
  /** The number of Produce requests that have been written. */
  requests = 0
  #carriers: readonly Carrier[] = []

  usedAfter(requests: number): readonly Readonly<Carrier>[] {
    return this.#carriers.filter(({ lastRequest }) => lastRequest > requests)
  }

  watch(network: Network): Network {
    return {
      listen: (...args) => network.listen(...args),
      connect: (address, handler) => {
        const carrier: Carrier = { state: 'open', lastRequest: 0 }
        this.#carriers = [...this.#carriers.filter(({ state }) => state === 'open'), carrier]

        const connection = network.connect(address, watchClose(handler, carrier))
        for (const method of ['close', 'destroy'] as const) {
          const end = connection[method].bind(connection)
          connection[method] = () => {
            if (carrier.state === 'open') carrier.state = 'closed'
            end()
          }
        }

        const write = connection.write.bind(connection)
        connection.write = (chunks, onSent) => {
          if (apiOf(chunks) === 'Produce') carrier.lastRequest = ++this.requests
          return write(chunks, onSent)
        }
        return connection
      },
    }
  }
}

/** The client writes one whole request at a time. */
export function apiOf(chunks: readonly Uint8Array[]): string | undefined {
  return apiByKey(Buffer.concat(chunks, API_KEY_POSITION + 2).readInt16BE(API_KEY_POSITION))?.name
}

function watchClose(handler: ConnectionHandler, carrier: Carrier): ConnectionHandler {
  return {
    ...handler,
    onClose: (error) => {
      if (carrier.state === 'open') carrier.state = 'broken'
      handler.onClose(error)
    },
  }
}
