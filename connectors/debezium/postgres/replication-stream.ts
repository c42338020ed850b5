import type { Client } from 'pg'
import { clearInterval, setInterval, wallClockMs } from '../../../src/real/system-timers.ts'
import { decodeWalMessage, encodeStatusUpdate, type WalMessage } from './pgoutput.ts'
import { StreamingQuery } from './streaming-query.ts'

/** pg's type declarations omit this method of its connection. */
interface CopyWriter {
  sendCopyFromChunk(chunk: Buffer): void
}

/** Runs START_REPLICATION and reports progress to the server. */
export class ReplicationStream extends StreamingQuery<WalMessage> {
  readonly #writer: CopyWriter
  readonly #statusIntervalMs: number
  #timer: ReturnType<typeof setInterval> | null = null
  #receivedLsn = 0
  #confirmedLsn: number

  constructor(client: Client, command: string, confirmedLsn: number, statusIntervalMs: number) {
    super(client, command)
    this.#writer = client.connection as unknown as CopyWriter
    this.#confirmedLsn = confirmedLsn
    this.#statusIntervalMs = statusIntervalMs
    client.connection.once('replicationStart', () => this.#startReporting())
  }

  /** Lets the server discard the transactions that committed before `lsn`. */
  confirm(lsn: number): void {
    if (lsn <= this.#confirmedLsn) return
    this.#confirmedLsn = lsn
    this.#report(lsn)
  }

  handleCopyData({ chunk }: { chunk: Buffer }): void {
    try {
      const message = decodeWalMessage(chunk)
      if (message.kind === 'KEEPALIVE') {
        this.#receivedLsn = message.lsn
        // A server that shuts down waits until the flushed LSN, or else the received one, is current.
        if (message.wantsReply) this.#report(0)
      }
      this.push(message)
    } catch (error) {
      this.handleError(error)
    }
  }

  override handleError(error: unknown): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
    super.handleError(error)
  }

  /** A paused socket hides the server's keepalives, so a timer prevents `wal_sender_timeout`. */
  #startReporting(): void {
    this.#timer = setInterval(() => this.#report(this.#confirmedLsn), this.#statusIntervalMs)
    this.#report(this.#confirmedLsn)
  }

  #report(flushedLsn: number): void {
    if (this.#timer === null) return
    const receivedLsn = Math.max(this.#receivedLsn, flushedLsn)
    this.#writer.sendCopyFromChunk(encodeStatusUpdate(receivedLsn, flushedLsn, wallClockMs()))
  }
}
