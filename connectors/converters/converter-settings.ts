import type { Properties, ValuesOf } from '../../connect/api/index.ts'
import { isClientSetting } from '../../platform/registry/client/client-settings.ts'
import type { ConfigDef } from '../../src/base/config-def.ts'
import type { ConfigValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { strategyOf } from './subject-names.ts'

const STRATEGY = {
  type: 'string',
  default: 'io.confluent.kafka.serializers.subject.TopicNameStrategy',
  check: (value: ConfigValue) =>
    strategyOf(String(value)) !== undefined
      ? null
      : 'Expected TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy',
} as const

/** The settings of all three converters, under Confluent's names. */
export const COMMON_SETTINGS = {
  'schema.registry.url': {
    type: 'list',
    importance: 'high',
    documentation: 'The URLs of the schema registry instances.',
  },
  'auto.register.schemas': {
    type: 'boolean',
    default: true,
    documentation: 'Whether to register the schemas of written records.',
  },
  'normalize.schemas': {
    type: 'boolean',
    default: false,
    documentation: 'Whether the registry normalizes a schema to register it or look it up.',
  },
  'use.schema.id': {
    type: 'int',
    default: -1,
    valid: '[-1,...]',
    documentation: 'The ID of the schema to write with. Requires auto.register.schemas=false.',
  },
  'id.compatibility.strict': {
    type: 'boolean',
    default: true,
    documentation: "Whether that schema must be backward compatible with the record's schema.",
  },
  'use.latest.version': {
    type: 'boolean',
    default: false,
    documentation:
      "Whether to write with the subject's latest schema. Requires auto.register.schemas=false.",
  },
  'latest.compatibility.strict': {
    type: 'boolean',
    default: true,
    documentation:
      "Whether the latest schema must be backward compatible with the record's schema.",
  },
  'latest.cache.ttl.sec': {
    type: 'int',
    default: -1,
    valid: '[-1,...]',
    documentation: 'How long the latest schema is cached, in seconds. -1 means no expiry.',
  },
  'key.subject.name.strategy': { ...STRATEGY, documentation: 'Selects the subject for keys.' },
  'value.subject.name.strategy': { ...STRATEGY, documentation: 'Selects the subject for values.' },
  'schemas.cache.config': {
    type: 'int',
    default: 1000,
    valid: '[1,...]',
    documentation: 'The maximum number of entries in each schema cache.',
  },
  'max.retries': {
    type: 'int',
    default: 3,
    valid: '[0,...]',
    documentation: 'How often a request is retried after a transient failure.',
  },
  'retries.wait.ms': {
    type: 'int',
    default: 1000,
    valid: '[0,...]',
    documentation: 'The delay before the first retry. It doubles with each retry.',
  },
  'retries.max.wait.ms': {
    type: 'int',
    default: 20_000,
    valid: '[0,...]',
    documentation: 'The maximum delay before a retry.',
  },
  'basic.auth.credentials.source': {
    type: 'string',
    default: 'URL',
    documentation: 'The source of the credentials: URL or USER_INFO.',
  },
  'basic.auth.user.info': {
    type: 'password',
    default: null,
    documentation: 'The credentials, as USER:PASSWORD.',
  },
  'bearer.auth.token': { type: 'password', default: null, documentation: 'A static bearer token.' },
} as const

export type CommonSettings = ValuesOf<typeof COMMON_SETTINGS>

/** Ignoring these settings would change the bytes, schema or encryption. Each has safe values. */
const REJECTED: Readonly<Record<string, RegExp>> = {
  'rule.executors': /^$/,
  'use.schema.guid': /^$/,
  'use.latest.with.metadata': /^$/,
  'context.name.strategy': /^$|\.NullContextNameStrategy$/,
  'key.schema.id.serializer': /^$|\.PrefixSchemaIdSerializer$/,
  'value.schema.id.serializer': /^$|\.PrefixSchemaIdSerializer$/,
}
/** The worker passes these settings to every converter. */
const WORKER_SETTINGS = new Set(['converter.type', 'plugin.version'])

/** Throws a `ConfigError` that has a `setting`. */
export function rejectUnsupported(properties: Properties): void {
  for (const [name, safe] of Object.entries(REJECTED)) {
    if (!safe.test((properties[name] ?? '').trim()))
      throw new ConfigError(`${name} is not supported; remove it`, {
        kind: 'unsupported',
        setting: name,
      })
  }
}

/** Returns a warning for each setting that has no effect. */
export function ignoredSettings(
  properties: Properties,
  { keys }: ConfigDef,
  omitsUnknown = false,
): readonly string[] {
  return Object.keys(properties).flatMap((name) => {
    if (isClientSetting(name, properties) || WORKER_SETTINGS.has(name) || name in REJECTED)
      return []
    if (name.endsWith('basic.auth.user.info'))
      return `${name} is ignored because basic.auth.credentials.source is URL`
    if (keys.has(name) || omitsUnknown) return []
    return `${name} has no effect${didYouMean(name, [...keys.keys()])}`
  })
}
