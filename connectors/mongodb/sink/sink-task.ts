import type {
  Properties,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
} from '../../../connect/api/index.ts'
import { present } from '../../../src/base/assert.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { MongoConnection } from '../../databases/mongodb.ts'
import { TaskConnection } from '../task-connection.ts'
import { mongoSinkSettings, propertiesOfTopic } from './sink-settings.ts'
import { TopicWriter, type Bulk } from './topic-writer.ts'

/** How long a stopping task lets a write finish. A repeated write may duplicate documents. */
const STOP_GRACE_MS = 4000

interface Started {
  readonly properties: Properties
  readonly context: SinkTaskContext
  readonly connection: MongoConnection
}

/** `put` returns when the server has acknowledged the writes, so there is nothing to flush. */
export class MongoSinkTask implements SinkTask {
  readonly #connection = new TaskConnection()
  readonly #writers = new Map<string, TopicWriter>()
  #started: Started | null = null

  async start(properties: Properties, context: SinkTaskContext): Promise<void> {
    const values = mongoSinkSettings.read(properties, context)
    const connection = await this.#connection.open('The MongoDB sink', values)
    context.signal.addEventListener('abort', () => this.#connection.closeAfter(STOP_GRACE_MS))
    this.#started = { properties, context, connection }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    for (const bulk of this.#group(records)) await bulk.writer.write(bulk)
  }

  stop(): Promise<void> {
    return this.#connection.close()
  }

  onWorkerKill(): void {
    void this.#connection.close()
  }

  #group(records: readonly SinkRecord[]): Bulk[] {
    const bulks: Bulk[] = []
    for (const record of records) {
      const writer = getOrInsert(this.#writers, record.topic, () =>
        this.#createWriter(record.topic),
      )
      const write = writer.plan(record)
      if (write === null) continue
      const { database, collection } = write
      const last = bulks.at(-1)
      const fits = last?.writer === writer && last.writes.length !== writer.values['max.batch.size']
      if (fits && last.database === database && last.collection === collection) {
        last.writes.push(write)
      } else {
        bulks.push({ writer, database, collection, writes: [write] })
      }
    }
    return bulks
  }

  #createWriter(topic: string): TopicWriter {
    const { properties, connection, context } = present(this.#started, 'a started task')
    return new TopicWriter(propertiesOfTopic(properties, topic), connection, context)
  }
}
