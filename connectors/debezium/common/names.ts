import * as avroNames from './avro-names.ts'
import type { CaptureValues, SharedValues } from './shared-settings.ts'

const MAX_TOPIC_LENGTH = 249

/** `namespace` is the schema in PostgreSQL and the database in MySQL and MongoDB. */
export function tableTopic(values: CaptureValues, namespace: string, table: string): string {
  const name = [values['topic.prefix'], namespace, table].join(values['topic.delimiter'])
  return name.replaceAll(/[^\w.-]/g, '_').slice(0, MAX_TOPIC_LENGTH)
}

export function heartbeatTopic(values: CaptureValues): string {
  const parts = [values['topic.heartbeat.prefix'], values['topic.prefix']]
  return values['topic.heartbeat.name'] || parts.join(values['topic.delimiter'])
}

export function transactionTopic(values: CaptureValues): string {
  return [values['topic.prefix'], values['topic.transaction']].join(values['topic.delimiter'])
}

export function adjustSchemaName(values: CaptureValues, name: string): string {
  return avroNames.adjustSchemaName(name, values['schema.name.adjustment.mode'])
}

export function adjustFieldName(values: SharedValues, name: string): string {
  const mode = values['field.name.adjustment.mode']
  return avroNames.adjustFieldName(
    name,
    mode === 'none' && values['sanitize.field.names'] ? 'avro' : mode,
  )
}
