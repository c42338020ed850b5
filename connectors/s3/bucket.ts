import type { SpooledFile } from '../storage/spool.ts'

export type ObjectMetadata = Readonly<Record<string, string>>

export interface NewObject {
  readonly key: string
  readonly data: SpooledFile
  readonly metadata?: ObjectMetadata
  readonly tags?: ReadonlyMap<string, string>
  /** Whether to leave an existing object with this key unchanged. */
  readonly keepsExisting: boolean
}

/** Its methods reject with `RetriableConnectError` while the server is unavailable. */
export interface Bucket {
  check(signal: AbortSignal): Promise<void>
  /** Returns null if the object does not exist, or if the credentials may not read it. */
  readMetadata(key: string, signal: AbortSignal): Promise<ObjectMetadata | null>
  /** Returns false if an existing object has been kept. */
  put(object: NewObject, signal: AbortSignal): Promise<boolean>
  close(): void
}
