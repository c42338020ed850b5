import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { Predicate, PredicatePlugin } from '../api/plugin-types.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { regex } from './transform-settings.ts'

function predicatePlugin(
  name: string,
  config: ConfigDef,
  create: (config: Config) => Predicate,
): PredicatePlugin {
  return {
    kind: 'predicate',
    className: `org.apache.kafka.connect.transforms.predicates.${name}`,
    version: CONNECT_VERSION,
    config,
    create: (properties) => create(config.parse(properties)),
  }
}

/** `HasHeaderKey`: true for records with a header of that name. */
export const hasHeaderKeyPlugin = predicatePlugin(
  'HasHeaderKey',
  new ConfigDef([
    setting('name', 'string', undefined, {
      valid: 'non-empty string',
      documentation: 'Name of the header.',
    }),
  ]),
  (config) => {
    const name = config.string('name')
    return { test: ({ headers }) => headers.some(({ key }) => key === name) }
  },
)

/** `RecordIsTombstone`: true for records whose value is null. */
export const recordIsTombstonePlugin = predicatePlugin(
  'RecordIsTombstone',
  new ConfigDef([]),
  () => ({ test: ({ value }) => value === null }),
)

/** `TopicNameMatches`: true if the pattern matches the record's entire topic name. */
export const topicNameMatchesPlugin = predicatePlugin(
  'TopicNameMatches',
  new ConfigDef([
    regex(
      setting('pattern', 'string', undefined, {
        valid: 'non-empty string',
        documentation: 'A Java regular expression that must match the entire topic name.',
      }),
    ),
  ]),
  (config) => {
    const pattern = new JavaPattern(config.string('pattern'))
    return { test: ({ topic }) => pattern.test(topic) }
  },
)
