import type { Offset } from '../../src/base/ids.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Address, Network } from '../../src/ports/network.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { listOffsetsApi } from '../../src/wire/messages/02-list-offsets.ts'
import { BrokerConnections } from './broker-connections.ts'

const VERSION = 10
const CONSUMER = -1
const LATEST = -1

export interface EndOffsetsOptions {
  readonly clock: Clock
  readonly network: Network
  readonly clientId: string
  readonly requestTimeoutMs: number
  /** The address of the partition's leader; null if it has none. */
  readonly leaderOf: (topic: string, partition: number) => Address | null
}

/** Fetches end offsets from partition leaders with ListOffsets. */
export class EndOffsets {
  readonly #options: EndOffsetsOptions
  readonly #connections: BrokerConnections

  constructor(options: EndOffsetsOptions) {
    this.#options = options
    this.#connections = new BrokerConnections(options)
  }

  /** Calls `done` once. An unreachable leader is an error, and there are no retries. */
  fetch(topic: string, partition: number, done: (error: ErrorCode, offset: Offset) => void): void {
    const address = this.#options.leaderOf(topic, partition)
    if (address === null) return done(ErrorCode.LEADER_NOT_AVAILABLE, -1)
    const requested = { partitionIndex: partition, currentLeaderEpoch: -1, timestamp: LATEST }
    const body = { replicaId: CONSUMER, topics: [{ name: topic, partitions: [requested] }] }
    const { requestTimeoutMs } = this.#options
    this.#connections
      .to(address)
      ?.request(listOffsetsApi, VERSION, body, requestTimeoutMs, (error, response) => {
        const found = response?.topics[0]?.partitions[0]
        if (error !== null || found === undefined) return done(ErrorCode.NETWORK_EXCEPTION, -1)
        done(found.errorCode as ErrorCode, found.offset)
      })
  }

  close(): void {
    this.#connections.close()
  }
}
