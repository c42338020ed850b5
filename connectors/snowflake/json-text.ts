import { DataError, decimalText, type Decimal } from '../../connect/api/index.ts'

const MAX_PRECISION = 38
const MAX_SCALE = 37
const UNSCALED_LIMIT = 10n ** BigInt(MAX_PRECISION)

/**
 * PARSE_JSON rounds a number to a double if it has an exponent or does not fit in NUMBER. A decimal
 * is therefore written in plain notation, or as a string if it does not fit.
 */
export function decimalJson(decimal: Decimal): string {
  const { unscaled, scale } = decimal
  const digits = scale < 0 ? unscaled * 10n ** BigInt(Math.min(-scale, MAX_PRECISION)) : unscaled
  const fits = scale <= MAX_SCALE && digits < UNSCALED_LIMIT && digits > -UNSCALED_LIMIT
  return fits ? decimal.toString() : `"${decimalText(decimal)}"`
}

/**
 * The name of the STRING schema with which Snowflake's converters pass JSON text to the sink. Its
 * version, if any, is the schema's ID in the registry.
 */
export const JSON_TEXT_NAME = 'com.snowflake.kafka.connector.records.SnowflakeJsonSchema'

export function rejectWrite(): never {
  throw new DataError("Snowflake's converters can be used only with sink connectors")
}
