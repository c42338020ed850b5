import { ConfigDef, setting } from '../../../src/base/config-def.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { regex } from '../transform-settings.ts'
import { predicatePlugin } from './predicate-plugin.ts'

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
