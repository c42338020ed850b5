import type { MirrorState } from './mirror-state.ts'
import type { WindowRun } from './windows-state.ts'

/** Data that a lesson adds to a frame. `view` names the dashboard view that shows it. */
export type Exhibit = { readonly id: string } & (
  | { readonly view: 'mirror'; readonly mirror: MirrorState }
  | { readonly view: 'windows'; readonly run: WindowRun | null }
  | { readonly view: 'schemas'; readonly schemas: SchemasState }
)

/** A subject, and the records of its topic. */
export interface SchemasState {
  readonly topic: string
  readonly subject: string
  readonly compatibility: string
  /** Oldest first. */
  readonly versions: readonly SchemaVersion[]
  readonly records: readonly SerializedRecord[]
}

export interface SchemaVersion {
  readonly version: number
  readonly id: number
  /** Such as `price: int`. */
  readonly fields: readonly string[]
}

export interface SerializedRecord {
  readonly offset: number
  /** Null if the value does not start with a schema ID. */
  readonly schemaId: number | null
  /** The magic byte and the schema ID, and the rest of the value, in hexadecimal. */
  readonly prefix: string
  readonly payload: string
  /** The value as JSON; null if it cannot be decoded. */
  readonly decoded: string | null
}
