import type { SharedValues } from './shared-settings.ts'

const MAX_TOPIC_LENGTH = 249

/** `namespace` is the schema in PostgreSQL and the database in MySQL. */
export function tableTopic(values: SharedValues, namespace: string, table: string): string {
  const name = [values['topic.prefix'], namespace, table].join(values['topic.delimiter'])
  return name.replaceAll(/[^\w.-]/g, '_').slice(0, MAX_TOPIC_LENGTH)
}

export function heartbeatTopic(values: SharedValues): string {
  const parts = [values['topic.heartbeat.prefix'], values['topic.prefix']]
  return values['topic.heartbeat.name'] || parts.join(values['topic.delimiter'])
}

export function transactionTopic(values: SharedValues): string {
  return [values['topic.prefix'], values['topic.transaction']].join(values['topic.delimiter'])
}

export function adjustSchemaName(values: SharedValues, name: string): string {
  return adjust(values['schema.name.adjustment.mode'], name, true)
}

export function adjustFieldName(values: SharedValues, name: string): string {
  const mode = values['field.name.adjustment.mode']
  return adjust(mode === 'none' && values['sanitize.field.names'] ? 'avro' : mode, name, false)
}

function adjust(mode: string, name: string, allowsDots: boolean): string {
  if (mode === 'none') return name
  if (mode === 'avro') {
    const valid = name.replaceAll(allowsDots ? /^\.|[^\w.]/g : /\W/g, '_')
    return /^\d/.test(valid) ? `_${valid}` : valid
  }
  // The underscore is the escape character, so it is escaped too.
  return name.replaceAll(allowsDots ? /^[\d.]|[^a-z\d.]/gi : /^\d|[^a-z\d]/gi, (character) => {
    const hex = character.charCodeAt(0).toString(16)
    return `_u${hex.length <= 2 ? '00' : ''}${hex}`
  })
}
