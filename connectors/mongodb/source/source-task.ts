import {
  ConnectError,
  type Properties,
  type SourceMap,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { encodeDocument } from '../../databases/bson/bson-values.ts'
import { valueJson } from '../../databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../databases/bson/json-parser.ts'
import { TaskConnection } from '../task-connection.ts'
import { ResumingChangeStream } from './change-stream.ts'
import { EventRecords, idOf } from './event-records.ts'
import { readExistingData } from './existing-data.ts'
import { mongoSourceSettings, startupModeOf, type MongoSourceValues } from './source-settings.ts'

interface Started {
  readonly values: MongoSourceValues
  readonly context: SourceTaskContext
  readonly records: EventRecords
  readonly stream: ResumingChangeStream
}

/** Copies the existing documents if it is configured to, and then follows the change stream. */
export class MongoSourceTask implements SourceTask {
  readonly #connection = new TaskConnection()
  #started: Started | null = null
  #existingData: AsyncGenerator<readonly Buffer[], void> | null = null
  /** The events that have been read but not returned. */
  #pending: readonly Buffer[] = []
  #lastHeartbeat = { atMs: -Infinity, position: '' }

  async start(properties: Properties, context: SourceTaskContext): Promise<void> {
    const values = mongoSourceSettings.read(properties, context)
    const records = new EventRecords(values, properties, context)
    const offset = context.offset(records.partition)
    // An interrupted copy starts again, because its offset is no position in the change stream.
    const stored = offset === null || 'copy' in offset ? null : offset._id
    const token = typeof stored === 'string' ? encodeDocument(parseBsonDocument(stored)) : null
    context.signal.addEventListener('abort', () => void this.#connection.close())
    await this.#unlessClosed(async () => {
      const connection = await this.#connection.open('The MongoDB source', values)
      const { toleratesErrors } = records
      const stream = new ResumingChangeStream(
        { connection, values, context, toleratesErrors },
        token,
      )
      const copies = token === null && startupModeOf(values) === 'copy_existing'
      await stream.locate(copies)
      if (copies) this.#existingData = readExistingData(connection, values, context)
      this.#started = { values, context, records, stream }
    })
  }

  poll(): Promise<readonly SourceRecord[] | null> | null {
    const started = this.#started
    if (started === null) return null
    return this.#unlessClosed(() =>
      this.#existingData === null ? this.#pollChanges(started) : this.#pollCopy(started),
    )
  }

  stop(): Promise<void> {
    return this.#connection.close()
  }

  onWorkerKill(): void {
    void this.#connection.close()
  }

  /** The last copied document has the offset at which the change stream starts. */
  async #pollCopy({ values, records, stream }: Started): Promise<SourceRecord[]> {
    // Reading ahead shows which document is the last.
    while (this.#existingData !== null && this.#pending.length <= values['poll.max.batch.size']) {
      const next = await this.#existingData.next().catch((cause: unknown) => {
        throw new ConnectError(`Cannot copy the existing data: ${messageOf(cause)}`, { cause })
      })
      if (next.done === true) this.#existingData = null
      else this.#pending = this.#pending.concat(next.value)
    }
    const events = this.#take(values)
    const last = this.#existingData === null ? events.at(-1) : null
    return events
      .map((event) => {
        const offset: SourceMap =
          event === last ? { _id: stream.position } : { _id: valueJson(idOf(event)), copy: 'true' }
        return records.recordOf(event, offset)
      })
      .filter((record) => record !== null)
  }

  async #pollChanges(started: Started): Promise<SourceRecord[] | null> {
    const { values, records, stream } = started
    if (this.#pending.length === 0) this.#pending = await stream.read()
    const batch = this.#take(values)
      .map((event) => records.recordOf(event, { _id: valueJson(idOf(event)) }))
      .filter((record) => record !== null)
    // The stream's position is past the pending events, so a heartbeat would skip them.
    return batch.length > 0 || this.#pending.length > 0 ? batch : this.#heartbeat(started)
  }

  #take(values: MongoSourceValues): readonly Buffer[] {
    const events = this.#pending.slice(0, values['poll.max.batch.size'])
    this.#pending = this.#pending.slice(events.length)
    return events
  }

  #heartbeat({ values, context, records, stream }: Started): SourceRecord[] | null {
    const intervalMs = values['heartbeat.interval.ms']
    const last = this.#lastHeartbeat
    const { position } = stream
    if (intervalMs === 0 || position === null || context.nowMs() - last.atMs <= intervalMs)
      return null
    this.#lastHeartbeat = { atMs: context.nowMs(), position }
    return position === last.position ? null : [records.heartbeat(position)]
  }

  /** Closing the client interrupts its commands, which is no failure of the task. */
  async #unlessClosed<T>(action: () => Promise<T>): Promise<T | null> {
    try {
      return await action()
    } catch (error) {
      if (this.#connection.isClosed) return null
      throw error
    }
  }
}
