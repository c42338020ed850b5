import type { AbstractCursor, Document } from 'mongodb'
import type { MongoSourceValues } from './source-settings.ts'

export interface ChangeBatch {
  readonly documents: readonly Buffer[]
  /** For a change stream, the position after the batch. It advances even if the batch is empty. */
  readonly resumeToken: Document | null
  readonly isLast: boolean
}

/**
 * Reads a cursor that has the option `raw`. It requests the next batch before it returns one, so
 * that the server and the worker work at the same time.
 */
export class BatchReader {
  readonly #cursor: AbstractCursor<unknown>
  #next: Promise<ChangeBatch> | null = null

  constructor(cursor: AbstractCursor<unknown>) {
    this.#cursor = cursor
  }

  /** Whether the server has accepted the command that creates the cursor. */
  get hasOpened(): boolean {
    return this.#cursor.id !== undefined
  }

  async read(): Promise<ChangeBatch> {
    const batch = await (this.#next ?? this.#fetch())
    this.#next = batch.isLast ? null : this.#fetch()
    // The next read reports the failure.
    this.#next?.catch(() => undefined)
    return batch
  }

  async #fetch(): Promise<ChangeBatch> {
    const cursor = this.#cursor
    const first = await cursor.tryNext()
    const documents = first === null ? [] : [first, ...cursor.readBufferedDocuments()]
    // The driver exposes this token only in watch(), which cannot return raw events.
    const response = Reflect.get(cursor, 'documents') as { postBatchResumeToken?: Document } | null
    return {
      documents: documents as Buffer[],
      resumeToken: response?.postBatchResumeToken ?? null,
      isLast: cursor.id?.isZero() ?? true,
    }
  }
}

/** The server's own default is 16 MiB per batch, which would only cost memory. */
export function batchSizeOf(values: MongoSourceValues): number {
  return values['batch.size'] > 0 ? values['batch.size'] : values['poll.max.batch.size']
}
