/**
 * The API for writing Kafka Connect plugins.
 *
 * @module kafkette/connect
 */
export type { ConfigType, ConfigValue } from '../src/base/config-value.ts'
export type { KafketteErrorCode } from '../src/base/code-table.ts'
export { ConfigError } from '../src/base/errors.ts'
export type * from './api/plugin-types.ts'
export {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  timeSchema,
  timestampSchema,
} from './api/data/logical.ts'
export { project } from './api/data/projector.ts'
export {
  BOOLEAN_SCHEMA,
  BYTES_SCHEMA,
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  INT16_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  INT8_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type Field,
  type SchemaOptions,
  type SchemaType,
} from './api/data/schema.ts'
export { Struct } from './api/data/struct.ts'
export type { SchemaAndValue, Value } from './api/data/value.ts'
export {
  defineConfig,
  type DefinedConfig,
  type SettingOptions,
  type ValuesOf,
} from './api/defined-config.ts'
export { ConnectError, DataError, RetriableConnectError } from './api/errors.ts'
export { sourceRecord, type NewSourceRecord } from './api/source-record.ts'
