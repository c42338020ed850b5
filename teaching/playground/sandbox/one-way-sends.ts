import type { CountedRecord, RecordCounter } from '../../ledger/record-counter.ts'
import { totalBytes } from '../../../src/base/chunked-bytes.ts'
import type { Connection, Network } from '../../../src/ports/network.ts'
import { SimConnection } from '../../../src/sim/sim-connection.ts'
import type { Scheduler } from '../../../src/sim/scheduler.ts'

const CHECK_US = 100_000

interface Stream {
  readonly connection: SimConnection
  writtenBytes: number
  lastWriteUs: number
}

interface Send {
  readonly record: CountedRecord
  /** How far each connection that may carry the record had been written when it was acknowledged. */
  readonly marks: readonly (readonly [stream: Stream, writtenBytes: number])[]
  /** The broker gets until the next check to append what it has read. */
  hasLeftNetwork: boolean
}

/**
 * With acks=0, a record is acknowledged when it is written to a connection. This class waits until
 * the broker has read those bytes or the network has dropped them. Only then can it count as lost.
 */
export class OneWaySends {
  readonly #scheduler: Scheduler
  readonly #counter: RecordCounter
  #streams: Stream[] = []
  #sends: Send[] = []

  constructor(scheduler: Scheduler, counter: RecordCounter) {
    this.#scheduler = scheduler
    this.#counter = counter
  }

  /** Returns a network that counts the bytes written to its connections. */
  watch(network: Network): Network {
    return { ...network, connect: (...args) => this.#watchWrites(network.connect(...args)) }
  }

  /** `sentUs` is when the record was passed to the producer. */
  add(record: CountedRecord, sentUs: number): void {
    const streams = this.#streams.filter(({ lastWriteUs }) => lastWriteUs >= sentUs)
    const marks = streams.map((stream) => [stream, stream.writtenBytes] as const)
    if (this.#sends.length === 0) this.#checkLater()
    this.#sends.push({ record, marks, hasLeftNetwork: false })
  }

  #watchWrites(connection: Connection): Connection {
    if (!(connection instanceof SimConnection)) return connection
    const stream: Stream = { connection, writtenBytes: 0, lastWriteUs: -1 }
    const write = connection.write.bind(connection)
    connection.write = (chunks): boolean => {
      stream.writtenBytes += totalBytes(chunks)
      stream.lastWriteUs = this.#scheduler.nowUs
      return write(chunks)
    }
    this.#streams = [...this.#streams.filter((each) => !each.connection.isClosed), stream]
    return connection
  }

  /** The timer is not the client's, because the bytes outlive a client that is killed. */
  #checkLater(): void {
    this.#scheduler.after(CHECK_US, 'sandbox.one-way', () => {
      for (const send of this.#sends) if (send.hasLeftNetwork) this.#counter.endTransit(send.record)
      this.#sends = this.#sends.filter(({ hasLeftNetwork }) => !hasLeftNetwork)
      for (const send of this.#sends) {
        send.hasLeftNetwork = send.marks.every(
          ([{ connection, writtenBytes }, mark]) =>
            writtenBytes - connection.outgoing.bufferedBytes >= mark,
        )
      }
      if (this.#sends.length > 0) this.#checkLater()
    })
  }
}
