import {
  INT64_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
  structOf,
  structSchema,
  type Schema,
  type Struct,
  type Value,
} from '../../../connect/api/index.ts'
import { semanticSchema } from './semantic-types.ts'

/** The Debezium release whose records the connectors reproduce. */
const DEBEZIUM_VERSION = '3.7.1.Final'
const MONGODB_VERSION = '3.6.1.Final'

export type SnapshotMarker =
  | 'true'
  | 'first'
  | 'first_in_data_collection'
  | 'last_in_data_collection'
  | 'last'
  | 'false'
  | 'incremental'

export const TRANSACTION_BLOCK = structSchema(
  { id: STRING_SCHEMA, total_order: INT64_SCHEMA, data_collection_order: INT64_SCHEMA },
  { name: 'event.block', version: 1, optional: true },
)

const SNAPSHOT_SCHEMA = semanticSchema('STRING', 'data.Enum', {
  allowed: 'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental',
}).with({ optional: true, defaultValue: 'false' })

export { structOf }

export function envelopeSchema(name: string, row: Schema, source: Schema): Schema {
  const time = optionalSchema('INT64')
  return structSchema(
    {
      before: row,
      after: row,
      source,
      transaction: TRANSACTION_BLOCK,
      op: STRING_SCHEMA,
      ts_ms: time,
      ts_us: time,
      ts_ns: time,
    },
    { name, version: 2 },
  )
}

export class SourceBlock {
  readonly schema: Schema
  readonly #version: string
  readonly #connector: string
  readonly #serverName: string
  #lastMicros = 0
  #lastNanos = 0n

  /** `fields` follow the fields common to all connectors. */
  constructor(connector: string, serverName: string, fields: Readonly<Record<string, Schema>>) {
    const isMongo = connector === 'mongodb'
    this.#version = isMongo ? MONGODB_VERSION : DEBEZIUM_VERSION
    this.#connector = connector
    this.#serverName = serverName
    this.schema = structSchema(
      {
        version: STRING_SCHEMA,
        connector: STRING_SCHEMA,
        name: STRING_SCHEMA,
        ts_ms: INT64_SCHEMA,
        snapshot: SNAPSHOT_SCHEMA,
        db: STRING_SCHEMA,
        sequence: optionalSchema('STRING'),
        ts_us: optionalSchema('INT64'),
        ts_ns: optionalSchema('INT64'),
        ...fields,
      },
      { name: `io.debezium.connector.${isMongo ? 'mongo' : connector}.Source`, version: 1 },
    )
  }

  /** `own` has the values of the connector's fields, in order. */
  create(
    epochMicros: number,
    snapshot: SnapshotMarker,
    database: string,
    sequence: string | null,
    own: readonly Value[],
  ): Struct {
    if (epochMicros !== this.#lastMicros) this.#lastNanos = BigInt(epochMicros) * 1000n
    this.#lastMicros = epochMicros
    const common: readonly Value[] = [
      this.#version,
      this.#connector,
      this.#serverName,
      Math.floor(epochMicros / 1000),
      // Debezium leaves the field unset while streaming, so converters write its default.
      snapshot === 'false' ? null : snapshot,
      database,
      sequence,
      epochMicros,
      epochMicros === 0 ? 0 : this.#lastNanos,
    ]
    // A spread would leave spare capacity in every queued record.
    return structOf(this.schema, common.concat(own))
  }
}
