import type { SettingOptions, SettingProblem, ValuesOf } from '../../connect/api/index.ts'
import { indexNameProblem } from './index-names.ts'

/** The settings that have the same name, default and meaning in both connectors. */
export const COMMON_SETTINGS = {
  'connection.url': {
    type: 'list',
    valid: 'non-empty list',
    importance: 'high',
    documentation: 'The URLs of the nodes. Requests alternate between those that respond.',
  },
  'connection.username': {
    type: 'string',
    default: null,
    documentation: 'The user for basic authentication.',
  },
  'connection.password': {
    type: 'password',
    default: null,
    documentation: 'The password for basic authentication.',
  },
  'connection.timeout.ms': {
    type: 'int',
    default: 1000,
    valid: '[0,...]',
    documentation: 'Added to read.timeout.ms to give the timeout of a request.',
  },
  'read.timeout.ms': {
    type: 'int',
    default: 3000,
    valid: '[0,...]',
    documentation: 'How long to wait for a response. 0 disables the request timeout.',
  },
  'batch.size': {
    type: 'int',
    default: 2000,
    valid: '[1,...,1000000]',
    documentation: 'The maximum number of records in a bulk request.',
  },
  'max.in.flight.requests': {
    type: 'int',
    default: 5,
    valid: '[1,...,1000]',
    documentation: 'The maximum number of concurrent bulk requests per task.',
  },
  'max.buffered.records': {
    type: 'int',
    default: 20_000,
    valid: '[1,...]',
    documentation: 'The number of unacknowledged records at which a task stops consuming.',
  },
  'linger.ms': {
    type: 'long',
    default: 1,
    valid: '[0,...,604800000]',
    documentation: 'How long an incomplete batch waits for more records.',
  },
  'flush.timeout.ms': {
    type: 'long',
    default: 10_000,
    valid: '[0,...,604800000]',
    documentation:
      'How long an offset commit waits for acknowledgements, and a task for buffer space before it fails.',
  },
  'max.retries': {
    type: 'int',
    default: 5,
    valid: '[0,...]',
    documentation: 'How often a request or a rejected item is retried before the task fails.',
  },
  'retry.backoff.ms': {
    type: 'long',
    default: 100,
    valid: '[0,...,86400000]',
    documentation: 'Retry number n waits for a random time of up to 2^n times this value.',
  },
  'key.ignore': {
    type: 'boolean',
    default: false,
    importance: 'high',
    documentation: 'Whether document IDs are generated instead of taken from record keys.',
  },
  'topic.key.ignore': {
    type: 'list',
    default: [],
    documentation: 'The topics for which key.ignore is true.',
  },
  'schema.ignore': {
    type: 'boolean',
    default: false,
    documentation: 'Whether the server infers mappings. Schemaless records usually need this.',
  },
  'topic.schema.ignore': {
    type: 'list',
    default: [],
    documentation: 'The topics for which schema.ignore is true.',
  },
  'compact.map.entries': {
    type: 'boolean',
    default: true,
    documentation: 'Whether a map with string keys is an object, or a list of keys and values.',
  },
  'drop.invalid.message': {
    type: 'boolean',
    default: false,
    documentation: 'Whether to skip a record that cannot be converted, with a warning.',
  },
} as const satisfies Readonly<Record<string, SettingOptions>>

export type CommonValues = ValuesOf<typeof COMMON_SETTINGS>

const TLS_SETTINGS = {
  'ssl.truststore.location': 'The PEM, PKCS12 or JKS file with the trusted certificates.',
  'ssl.truststore.password': 'The password of the trust store.',
  'ssl.truststore.type': 'The format of the trust store.',
  'ssl.truststore.certificates': 'The trusted certificates in PEM format.',
  'ssl.keystore.location': 'The PEM, PKCS12 or JKS file with the client certificate and key.',
  'ssl.keystore.password': 'The password of the key store.',
  'ssl.keystore.type': 'The format of the key store.',
  'ssl.keystore.key': 'The private key of the client in PEM format.',
  'ssl.keystore.certificate.chain': 'The certificate chain of the client in PEM format.',
  'ssl.key.password': 'The password of the private key.',
  'ssl.protocol': 'The highest TLS version.',
  'ssl.enabled.protocols': 'The permitted TLS versions.',
  'ssl.cipher.suites': 'The permitted cipher suites.',
  'ssl.endpoint.identification.algorithm': 'An empty value disables host name verification.',
}

type TlsSettings<Prefix extends string> = Readonly<
  Record<`${Prefix}${keyof typeof TLS_SETTINGS}`, { type: 'string' | 'password'; default: null }>
>

export function tlsSettings<Prefix extends string>(prefix: Prefix): TlsSettings<Prefix> {
  const entries = Object.entries(TLS_SETTINGS).map(([name, documentation]) => {
    const type = /\.(?:password|key)$/.test(name) ? 'password' : 'string'
    return [prefix + name, { type, default: null, importance: 'low', documentation }]
  })
  return Object.fromEntries(entries) as TlsSettings<Prefix>
}

/** Returns null for an invalid URL. The default scheme is HTTP. */
export function parseNodeUrl(text: string): URL | null {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`)
  if (url === null || !['http:', 'https:'].includes(url.protocol)) return null
  return url.username + url.password + url.search + url.hash === '' ? url : null
}

/** A setting's name, whether it has the problem, and the rest of the message. */
export type SettingRule = readonly [name: string, isViolated: boolean, text: string]

/** Checks the connection settings and a connector's own rules. */
export function findProblems(
  values: CommonValues,
  rules: readonly SettingRule[],
): readonly SettingProblem[] {
  const urlRule: SettingRule = [
    'connection.url',
    values['connection.url'].some((text) => parseNodeUrl(text) === null),
    'must list HTTP or HTTPS URLs without credentials or a query, such as http://localhost:9200',
  ]
  return violationsOf([urlRule, ...rules])
}

export function violationsOf(rules: readonly SettingRule[]): readonly SettingProblem[] {
  return rules
    .filter(([, isViolated]) => isViolated)
    .map(([name, , text]) => ({ name, message: `${name} ${text}.` }))
}

/** Parses `topic:resource` entries. The resource of an invalid entry is empty. */
export function parseResourceMapping(entries: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    entries.map((entry) => {
      const [, topic = '', resource = ''] = /^([^:]+):([^:]+)$/.exec(entry) ?? []
      return [topic.trim(), resource.trim()]
    }),
  )
}

export function resourceMappingRules(
  name: string,
  entries: readonly string[],
  limit: number,
): readonly SettingRule[] {
  const resources = [...parseResourceMapping(entries).values()]
  const isInvalid = resources.some((resource) => indexNameProblem(resource) !== null)
  const hasRepeats = !isInvalid && new Set(resources).size < entries.length
  return [
    [name, isInvalid, 'must list topic:resource pairs with valid index names'],
    [name, hasRepeats, 'must not repeat a topic or a resource'],
    [name, entries.length > limit, `must not have more than ${limit} entries`],
  ]
}
