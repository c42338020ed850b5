// Maps the settings of older Debezium releases to their current form. The jars show when a setting
// was removed, but not what replaced it.
import type { Properties } from '../../api/plugin-types.ts'

export const DELETE_MODE = 'delete.tombstone.handling.mode'
const AVRO_CONVERTER = /^io\.(?:confluent|apicurio)\..*\.AvroConverter$/

export interface Replacement {
  readonly name: string
  readonly text: string
}

const RENAMES: readonly (readonly [RegExp, string])[] = [
  [/^(\w+)\.whitelist$/, '$1.include.list'],
  [/^(\w+)\.blacklist$/, '$1.exclude.list'],
  [/^(?:database\.server|mongodb)\.name$/, 'topic.prefix'],
  [/^database\.history(\.store\.only\.)monitored/, 'schema.history.internal$1captured'],
  [/^database\.history\b/, 'schema.history.internal'],
  [/^heartbeat\.topics\.prefix$/, 'topic.heartbeat.prefix'],
  [/^toasted\.value\.placeholder$/, 'unavailable.value.placeholder'],
  [/^slot\.drop_on_stop$/, 'slot.drop.on.stop'],
  [/^debezium\.op\.invalid\.behavior$/, 'table.op.invalid.behavior'],
  [/^table\.field\.event\.payload\.id$/, 'table.field.event.key'],
  [/^logical\.table\.cache\.size$/, 'logical.destination.cache.size'],
]

const VALUES: readonly (readonly [setting: string, old: RegExp, current: string])[] = [
  ['snapshot.mode', /^(?:never|schema_only)$/i, 'no_data'],
  ['snapshot.mode', /^schema_only_recovery$/i, 'recovery'],
  ['snapshot.mode', /^exported$/i, 'initial'],
  ['plugin.name', /^wal2json.*/i, 'pgoutput'],
  [
    'schema.history.internal',
    /.*\.KafkaDatabaseHistory$/,
    'io.debezium.storage.kafka.history.KafkaSchemaHistory',
  ],
  [
    'schema.history.internal',
    /.*\.FileDatabaseHistory$/,
    'io.debezium.storage.file.history.FileSchemaHistory',
  ],
  ['schema.history.internal', /\.MemoryDatabaseHistory$/, '.MemorySchemaHistory'],
  ['type', /\.UnwrapFromEnvelope$/, '.ExtractNewRecordState'],
  ['type', /\.UnwrapFromMongoDbEnvelope$/, '.ExtractNewDocumentState'],
]

/** Null unless only the name of the setting has changed. */
export function renamedTo(name: string): string | null {
  const found = RENAMES.find(([pattern]) => pattern.test(name))
  return found === undefined ? null : name.replace(...found)
}

/** Null if the value has no successor. */
export function currentValue(name: string, text: string): string | null {
  const found = VALUES.find(([setting, pattern]) => setting === name && pattern.test(text.trim()))
  return found === undefined ? null : text.trim().replace(found[1], found[2])
}

/** Returns the current setting that has the effect of an older one, or null if there is none. */
export function replacementOf(name: string, settings: Properties): Replacement | null {
  const written = settings[name] ?? ''
  const renamed = renamedTo(name)
  if (renamed !== null) return { name: renamed, text: currentValue(renamed, written) ?? written }

  const text = written.trim()
  const isTrue = text.toLowerCase() === 'true'
  switch (name) {
    case 'delete.handling.mode':
    case 'drop.tombstones':
      return { name: DELETE_MODE, text: deleteModeOf(settings) }
    case 'sanitize.field.names':
      return { name: 'field.name.adjustment.mode', text: isTrue ? 'avro' : 'none' }
    case 'truncate.handling.mode':
      return { name: 'skipped.operations', text: text.toLowerCase() === 'include' ? 'none' : 't' }
    case 'table.fields.additional.error.on.missing':
      return { name: 'table.field.additional.missing', text: isTrue ? 'error' : 'ignore' }
    case 'add.source.fields':
      return { name: 'add.fields', text: text.replaceAll(/[^,\s]+/g, 'source.$&:$&') }
    case 'operation.header':
      return { name: 'add.headers', text: isTrue ? 'op:debezium-operation' : '' }
    case 'mongodb.hosts':
      return { name: 'mongodb.connection.string', text: connectionStringOf(text) }
    case 'transaction.topic':
      return transactionTopicOf(text, settings)
    default:
      return null
  }
}

/** Every release adjusts field names if the connector's own settings name such a converter. */
export function adjustsFieldNames(settings: Properties): boolean {
  return ['key.converter', 'value.converter'].some((name) =>
    AVRO_CONVERTER.test(settings[name] ?? ''),
  )
}

function deleteModeOf(settings: Properties): string {
  const mode = settings['delete.handling.mode']?.trim().toLowerCase()
  const keepsTombstones = settings['drop.tombstones']?.trim().toLowerCase() === 'false'

  if (mode === 'rewrite') return keepsTombstones ? 'rewrite-with-tombstone' : 'rewrite'
  if (keepsTombstones) return 'delete-to-tombstone'
  return mode === 'none' ? 'tombstone' : 'drop'
}

/** Takes `[shard=][replicaSet/]host:port,...`, with a semicolon between shards. */
function connectionStringOf(text: string): string {
  const [, replicaSet = 'NAME', hosts] = /^(?:[\w-]+=)?(?:([\w.-]+)\/)?([^;]*)/.exec(text) ?? []
  return `mongodb://${hosts?.replaceAll(/\s*,\s*/g, ',')}/?replicaSet=${replicaSet}`
}

/** The older setting is a whole topic name. The current one follows the topic prefix. */
function transactionTopicOf(text: string, settings: Properties): Replacement | null {
  const server = settings['database.server.name'] ?? settings['mongodb.name']
  const prefix = ['${database.server.name}.', `${server}.`].find((each) => text.startsWith(each))
  return prefix === undefined
    ? null
    : { name: 'topic.transaction', text: text.slice(prefix.length) }
}
