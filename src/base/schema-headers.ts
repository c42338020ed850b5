/** The record headers in which Confluent's serializers can name a schema. */
export const SCHEMA_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const
