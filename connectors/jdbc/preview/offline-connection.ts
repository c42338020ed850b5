// Reduces the connection settings, which may have placeholders, to those that affect the SQL.
import { substitute } from '../../../src/base/config-references.ts'
import type { Properties } from '../../../connect/api/index.ts'

export type Scheme = 'postgresql' | 'mysql' | 'mariadb' | 'sqlite' | 'oracle'

/** Stands for a database whose name is a placeholder. */
export const UNKNOWN_DATABASE = 'DATABASE'

const PREFIX = 'connection.'
const DIALECT_SETTINGS = ['dialect.name', 'hibernate.dialect']
const SQL_PARAMETER =
  /^(?:stringtype|readOnly(?:Mode)?|reWriteBatchedInserts|currentSchema|serverTimezone|connectionTimeZone|date_class|date_precision)=[^${}]*$/i

export interface OfflineConnection {
  readonly properties: Properties
  /** True if the real dialect is one that Kafkette lacks, or that a placeholder hides. */
  readonly isGuessed: boolean
  /** A placeholder may add parameters to the URL. */
  readonly hidesParameters: boolean
}

/** Returns one connection if the dialect is among `schemes`, and otherwise each plausible one. */
export function offlineConnections(
  properties: Properties,
  schemes: readonly Scheme[],
): readonly OfflineConnection[] {
  const url = properties['connection.url']?.trim() ?? ''
  const [, protocol = ''] = /^jdbc:([\w:-]+):/.exec(url) ?? []
  const hints = [protocol, ...DIALECT_SETTINGS.map((name) => properties[name] ?? '')]
  const named = hints.flatMap((hint) => schemes.filter((each) => hint.toLowerCase().includes(each)))

  // Only PostgreSQL has arrays, so it would accept records that an unknown database rejects.
  const plausible = schemes.filter((scheme) => protocol === '' || scheme !== 'postgresql')
  const others = Object.entries(properties).filter(
    ([name]) => !name.startsWith(PREFIX) && !DIALECT_SETTINGS.includes(name),
  )
  return (named.length > 0 ? named.slice(0, 1) : plausible).map((scheme) => ({
    properties: {
      ...Object.fromEntries(others),
      ...tableFormatsOf(properties),
      'connection.url': `jdbc:${scheme}:${locationOf(url, scheme)}?${queryOf(url, properties)}`,
    },
    isGuessed: named.length === 0,
    hidesParameters: protocol === '' || url.endsWith('}'),
  }))
}

/** The dots and colons of a config provider reference are not part of a table's name. */
function tableFormatsOf(properties: Properties): Properties {
  const formats = Object.entries(properties).filter(([name]) => name.endsWith('.name.format'))
  return substitute(Object.fromEntries(formats), ({ key }) => ({ [key]: 'UNRESOLVED' })).properties
}

function locationOf(url: string, scheme: Scheme): string {
  if (scheme === 'sqlite') return 'offline'
  if (scheme === 'oracle') return 'thin:@offline'
  if (/^jdbc:\w+:\/\/[\w.:-]+\/?(?:\?|$)/.test(url)) return '//offline'

  const [, database = UNKNOWN_DATABASE] = /^[^?]*[^/?]\/([\w.-]+)(?:\?|$)/.exec(url) ?? []
  return `//offline/${database}`
}

function queryOf(url: string, properties: Properties): string {
  const inSettings = Object.entries(properties)
    .filter(([name]) => name.startsWith(PREFIX))
    .map(([name, value]) => `${name.slice(PREFIX.length)}=${value.trim().replaceAll('+', '%2B')}`)
  const all = [...inSettings, ...url.split(/[?&]/).slice(1)]
  return all.filter((pair) => SQL_PARAMETER.test(pair)).join('&')
}
