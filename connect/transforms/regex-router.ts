import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { cacheByName, JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { ConnectRecord, Transform } from '../api/plugin-types.ts'
import { transformPlugin } from './side.ts'
import { regex } from './transform-settings.ts'

/** `RegexRouter`: renames a topic if the pattern matches its entire name. */
export const regexRouterPlugin = transformPlugin(
  'RegexRouter',
  new ConfigDef([
    regex(
      setting('regex', 'string', undefined, {
        importance: 'high',
        documentation: 'A regular expression that must match the entire topic.',
      }),
    ),
    setting('replacement', 'string', undefined, {
      importance: 'high',
      documentation: 'The new topic name; `$1` is the first group.',
    }),
  ]),
  (config) => new RegexRouter(config),
)

class RegexRouter implements Transform {
  readonly #route: (topic: string) => string

  constructor(config: Config) {
    const pattern = new JavaPattern(config.string('regex'))
    const replacement = config.string('replacement')
    // As in Kafka, the first match is replaced, which may be shorter than the name (`o|orders`).
    this.#route = cacheByName((topic) =>
      pattern.test(topic) ? pattern.replaceFirst(topic, replacement) : topic,
    )
  }

  apply<R extends ConnectRecord>(record: R): R {
    const topic = this.#route(record.topic)
    return topic === record.topic ? record : { ...record, topic }
  }
}
