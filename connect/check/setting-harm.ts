// Decides whether an ignored setting is harmless. A setting counts as harmful unless a rule applies.
import { splitList } from '../../src/base/split-list.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { connectorSettings } from '../config/connector-settings.ts'
import {
  adjustsFieldNames,
  DELETE_MODE,
  replacementOf,
  type Replacement,
} from './debezium/migrations.ts'

/** These settings cannot change which data arrives where, its format, or who can read it. */
const INERT = [
  // Tuning
  /(?:^|[._])(?:timeout|backoff|threads|retries|attempts|linger)(?:$|[._])/,
  /(?:^|\.)(?:(?:batch|buffer|fetch|queue|chunk|cache|pool)\.size|poll\.interval|connection\.pool|metric\.tags|metrics\.enabled)\b/,
  // Comments and licenses
  /^(?:_|\/\/)?(?:comment|description)\d*$|^\/\/$|^confluent\.(?:license|topic)\b/,
  // A worker's own settings
  /^(?:internal\.(?:key|value)\.converter|offset\.flush|plugin\.path|rest\.port)\b/,
  // Elasticsearch has no mapping types any more, and an index is created when it is first used.
  /^(?:type\.name|auto\.create\.indices\.at\.start)$/,
  // The partitioner of a storage sink now chooses this class.
  /^schema\.generator\.class$/,
  // Debezium now detects these values itself.
  /^mongodb\.(?:members\.auto\.discover|connection\.mode|task\.id)$/,
  /^(?:database\.server\.id\.offset|gtid\.new\.channel\.position|snapshot\.new\.tables)$/,
]
/** Settings of Debezium for MySQL that are often copied to connectors without a schema history. */
const OF_MYSQL =
  /^(?:database\.history|schema\.history\.internal|schema\.refresh|database\.server\.id|include\.schema\.(?:changes|comments)|table\.ignore\.builtin|snapshot\.mode\.configuration\.based\.snapshot\.(?:on\.)?schema)\b/
const WITHOUT_HISTORY = /^io\.debezium\.connector\.(?:postgresql|mongodb)\.\w+$/
/** The replacements of these settings have other uses too, so their values must be compared. */
const ADDS_DATA = /^(?:add\.source\.fields|operation\.header|truncate\.handling\.mode)$/
const EXCLUDES = /(?:blacklist|exclude\.list)$/
const INCLUDES = /(?:whitelist|include\.list)$/

interface Owner {
  readonly plugin: AnyPlugin | null
  readonly settings: Properties
}

export function isInert(name: string): boolean {
  return !isFilter(name) && INERT.some((pattern) => pattern.test(name))
}

/** Whether the name is that of an include or exclude list. */
export function isFilter(name: string): boolean {
  return EXCLUDES.test(name) || INCLUDES.test(name)
}

/** Returns a clause to append to the message that the setting has no effect. */
export function consequenceOf(name: string): string {
  return isFilter(name) ? ', so the data that it should withhold is published' : ''
}

/** Whether the plugin does what the user intended, although it does not read the setting. */
export function isHarmless(owner: Owner, name: string): boolean {
  const { plugin, settings } = owner
  const text = settings[name] ?? ''
  if (text.trim() === '' || isInert(name)) return true
  if (WITHOUT_HISTORY.test(plugin?.className ?? '') && OF_MYSQL.test(name)) return true
  if (name === 'sanitize.field.names' && adjustsFieldNames(settings)) return true

  // A connector for PostgreSQL captures only one database.
  const database = settings['database.dbname']?.trim()
  if (
    plugin?.config.keys.has('database.dbname') === true &&
    /^database\.\w+(?:\.list)?$/.test(name) &&
    isFilter(name)
  ) {
    return splitList(text).includes(database ?? '') === INCLUDES.test(name)
  }

  const replacement = findReplacement(owner, name)
  if (replacement === null) return false
  const actual = settings[replacement.name] ?? ''
  if (actual.trim() !== '' && !ADDS_DATA.test(name)) return isSuperseded(name, text, actual)
  return hasValue(owner, replacement.name, replacement.text)
}

/** Whether a setting has this value, explicitly or by default. */
export function hasValue({ plugin, settings }: Owner, name: string, text: string): boolean {
  const key = plugin?.config.keys.get(name) ?? connectorSettings.common.keys.get(name)
  // Kafkette's transforms declare no default for DELETE_MODE, because they also read older settings.
  const fallback = name === DELETE_MODE ? 'tombstone' : key?.defaultValue?.toString()
  return isSameValue(settings[name] ?? fallback, text)
}

/** Whether a replacement covers an ignored setting. A filter must exclude at least the same data. */
export function isSuperseded(name: string, unread: string, actual: string): boolean {
  const isSubset = (part: string, whole: string): boolean =>
    splitList(part).every((each) => splitList(whole).includes(each))

  if (EXCLUDES.test(name)) return isSubset(unread, actual)
  return !INCLUDES.test(name) || isSubset(actual, unread)
}

export function isSameValue(one: string | undefined, other: string | undefined): boolean {
  const normalize = (text: string): string =>
    text.trim().replace(/^(?:true|false)$/i, (word) => word.toLowerCase())
  return one !== undefined && other !== undefined && normalize(one) === normalize(other)
}

function findReplacement(owner: Owner, name: string): Replacement | null {
  const { plugin, settings } = owner
  const isDebezium = plugin?.className.startsWith('io.debezium.') === true
  const replacement = isDebezium ? replacementOf(name, settings) : null
  if (replacement !== null) return replacement

  // A name may lack its first part or have an extra one, as write.method for index.write.method.
  const text = settings[name] ?? ''
  const tail = (each: string): string => each.replace(/^[^.]+\.(?=.*\.)/, '')
  const related = [...(plugin?.config.keys.keys() ?? [])].filter(
    (each) => each !== name && (tail(each) === name || each === tail(name)),
  )
  const [first] = related
  const agrees = first !== undefined && related.every((each) => hasValue(owner, each, text))
  return agrees ? { name: first, text } : null
}
