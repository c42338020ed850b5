import { DataError } from '../../connect/api/errors.ts'

/**
 * The name of the STRING schema with which Snowflake's converters pass JSON text to the sink. Its
 * version, if any, is the schema's ID in the registry.
 */
export const JSON_TEXT_NAME = 'com.snowflake.kafka.connector.records.SnowflakeJsonSchema'

export function rejectWrite(): never {
  throw new DataError("Snowflake's converters can be used only with sink connectors")
}
