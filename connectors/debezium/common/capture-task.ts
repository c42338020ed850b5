import {
  ConnectError,
  type Properties,
  type SourceMap,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { isUnknownHost } from '../../common/driver-errors.ts'
import { Signals } from '../signals/signals.ts'
import { withoutProgress } from '../signals/snapshot-progress.ts'
import { ChangeEmitter } from './change-emitter.ts'
import type { CaptureValues } from './shared-settings.ts'

/** One attempt to read a database, from connecting until a failure or the end of the task. */
export interface CaptureSession {
  /**
   * Takes a snapshot if necessary and streams from `emitter.offset`, calling `onConnected` after
   * logging in. Resolves only if there is nothing more to read, and must settle after `destroy`.
   */
  run(onConnected: () => void): Promise<void>
  /** Heartbeats are sent only while this is true. */
  readonly isStreaming: boolean
  /** Runs `heartbeat.action.query`. A rejection ends the session like a failure of `run`. */
  runHeartbeatQuery(sql: string): Promise<void>
  /** Called after each offset commit with the stored offset. */
  committed?(offset: SourceMap): void
  /** Ends the session cleanly when the task stops, within a bounded time. `destroy` follows. */
  stop?(): Promise<void>
  /** Closes all sockets at once. It may be called twice, or while connecting. */
  destroy(): void
}

/** The database-specific part of a task. */
export interface Capture {
  /** `postgresql`, `mysql` or `mongodb`. */
  readonly connector: string
  readonly values: CaptureValues
  createSession(emitter: ChangeEmitter, signals: Signals): CaptureSession
  /** Applies `post.processors` to the records of each poll. */
  readonly postProcessor?: {
    process(records: readonly SourceRecord[]): Promise<void>
    stop(): void
  }
  /** Whether reconnecting may help. */
  isRetriable(error: unknown): boolean
}

interface Running {
  readonly capture: Capture
  readonly context: SourceTaskContext
  readonly emitter: ChangeEmitter
  readonly signals: Signals
}

/** Reads in the background, reconnects after failures, and hands the queued records to `poll`. */
export class CaptureTask implements SourceTask {
  readonly #configure: (properties: Properties, context: SourceTaskContext) => Capture
  #running: Running | null = null
  #session: CaptureSession | null = null
  #failure: { readonly error: unknown } | null = null
  #failSession: (error: unknown) => void = () => undefined
  #isEnded = false
  #isSleeping = false
  /** The session whose heartbeat query is in flight. */
  #querying: CaptureSession | null = null
  #nextHeartbeatMs = 0

  constructor(configure: (properties: Properties, context: SourceTaskContext) => Capture) {
    this.#configure = configure
  }

  start(properties: Properties, context: SourceTaskContext): void {
    const capture = this.#configure(properties, context)
    const emitter = new ChangeEmitter(capture.connector, capture.values, context)
    const signals = new Signals(capture.values, properties, emitter, context)
    this.#running = { capture, context, emitter, signals }
    this.#read(this.#running).catch((error: unknown) => {
      this.#failure = { error }
      emitter.queue.wake()
    })
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const records = await this.#take()
    if (records !== null) await this.#running?.capture.postProcessor?.process(records)
    return records
  }

  async #take(): Promise<readonly SourceRecord[] | null> {
    if (this.#running === null) return null
    const { capture, context, emitter } = this.#running
    const { queue } = emitter
    this.#sendHeartbeat(this.#running)
    if (!queue.isEmpty) return queue.take()
    if (this.#failure !== null) throw this.#failure.error
    const pushed = queue.whenPushed()
    // One timer serves all polls, so frequent small transactions do not accumulate timers.
    if (!this.#isSleeping) {
      this.#isSleeping = true
      const { 'poll.interval.ms': pollMs, 'heartbeat.interval.ms': heartbeatMs } = capture.values
      void context.sleep(Math.min(pollMs, heartbeatMs || pollMs)).then(() => {
        this.#isSleeping = false
        queue.wake()
      })
    }
    await pushed
    return queue.take()
  }

  commit(): void {
    const offset = this.#running?.context.offset(this.#running.emitter.partition) ?? null
    if (offset === null) return
    this.#running?.signals.committed(offset)
    // Notifications may store an offset before the first position.
    if (Object.keys(withoutProgress(offset)).length > 0) this.#session?.committed?.(offset)
  }

  async stop(): Promise<void> {
    const wasKilled = this.#isEnded
    this.#isEnded = true
    try {
      if (!wasKilled) await this.#session?.stop?.()
    } finally {
      this.onWorkerKill()
      await this.#running?.signals.close()
    }
  }

  onWorkerKill(): void {
    this.#isEnded = true
    this.#session?.destroy()
    void this.#running?.signals.close()
    this.#running?.capture.postProcessor?.stop()
    this.#running?.emitter.queue.releaseReader()
  }

  async #read({ capture, context, emitter, signals }: Running): Promise<void> {
    const { 'errors.max.retries': maxRetries, 'retriable.restart.connector.wait.ms': waitMs } =
      capture.values
    // A new connector that cannot connect probably has a wrong address, so it fails at once.
    let hasConnected = emitter.offset !== null
    let retries = 0
    const onConnected = (): void => void (hasConnected = true)
    while (!this.#isEnded && !context.signal.aborted) {
      const session = capture.createSession(emitter, signals)
      const startOffset = emitter.offset
      this.#session = session
      const run = session.run(onConnected)
      try {
        return await new Promise((resolve, reject) => {
          this.#failSession = reject
          run.then(resolve, reject)
        })
      } catch (error) {
        if (this.#isEnded) return
        session.destroy()
        // After a failed heartbeat query, the session may still emit the changes that it has read.
        await run.catch(() => undefined)
        if (this.#isEnded) return
        if (session.isStreaming || emitter.offset !== startOffset) retries = 0
        if (!hasConnected || !(capture.isRetriable(error) || isUnknownHost(error))) throw error
        if (retries === maxRetries) {
          const message = `${messageOf(error)} (errors.max.retries=${maxRetries} is exhausted)`
          throw new ConnectError(message, { cause: error })
        }
        context.warn(`Reconnecting in ${waitMs} ms: ${messageOf(error)}`)
      }
      retries += 1
      this.#session = null
      emitter.reset()
      await context.sleep(waitMs)
    }
  }

  #sendHeartbeat({ capture: { values }, context, emitter }: Running): void {
    const session = this.#session
    const { 'heartbeat.interval.ms': intervalMs, 'heartbeat.action.query': sql } = values
    if (intervalMs === 0 || session?.isStreaming !== true || this.#failure !== null) return
    if (context.nowMs() < this.#nextHeartbeatMs) return
    this.#nextHeartbeatMs = context.nowMs() + intervalMs
    emitter.heartbeat()
    if (sql === '' || this.#querying === session) return
    this.#querying = session
    void session
      .runHeartbeatQuery(sql)
      .catch(this.#failSession)
      .finally(() => {
        if (this.#querying === session) this.#querying = null
      })
  }
}
