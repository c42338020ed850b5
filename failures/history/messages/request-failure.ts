import type { RecordCell } from '../traffic.ts'

/** The two ends of a request or a response, and its time. */
export interface Contact {
  readonly client: string
  readonly broker: number
  readonly atMs: number
}

/** The latest of a partition's failing requests. It is serializable. */
export interface RequestFailure extends Contact {
  /** `topic-partition`. */
  readonly partition: string
  readonly api: string
  /** Omitted if there was no response. */
  readonly error?: string
  /** The last client that succeeded, unless it has failed since. */
  readonly unaffectedClient?: string
  /** Set if no request is known to be in progress. The failure lasts while this record waits. */
  readonly record?: RecordCell
}
