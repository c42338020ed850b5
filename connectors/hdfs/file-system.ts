import type { SpooledFile } from '../storage/spool.ts'

export interface DirectoryEntry {
  readonly name: string
  readonly isDirectory: boolean
}

/**
 * The HDFS operations that the sink needs. Paths are relative to the path of the URL. The methods
 * reject with `RetriableConnectError` while the cluster is unavailable.
 */
export interface FileSystem {
  /** Rejects unless the server provides WebHDFS to this user. */
  check(): Promise<void>
  /** A missing directory has no entries. */
  list(directory: string): Promise<readonly DirectoryEntry[]>
  /** Also creates the parents. The directory may already exist. */
  makeDirectory(directory: string): Promise<void>
  /** Also creates the parents. */
  write(path: string, data: SpooledFile): Promise<void>
  /** Replaces the target atomically. Returns false if the source or the target's parent is missing. */
  rename(source: string, target: string): Promise<boolean>
  /** Removes the path recursively. The path need not exist. */
  remove(path: string): Promise<void>
}
