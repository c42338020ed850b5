import { ConfigDef } from '../../../src/base/config-def.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { regex, required } from '../transform-settings.ts'
import { predicatePlugin } from './predicate-plugin.ts'

/** `TopicNameMatches`: true if the pattern matches the record's entire topic name. */
export const topicNameMatchesPlugin = predicatePlugin(
  'TopicNameMatches',
  new ConfigDef([
    regex(
      required(
        'pattern',
        'string',
        'medium',
        'A Java regular expression that must match the entire topic name.',
        'non-empty string',
      ),
    ),
  ]),
  (config) => {
    const pattern = new JavaPattern(config.string('pattern'))
    return { test: ({ topic }) => pattern.test(topic) }
  },
)
