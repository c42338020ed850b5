import { ConfigError } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { parseDocumentSetting } from '../shared-settings.ts'

type TopicSettings = Readonly<
  Record<`topic.${'prefix' | 'suffix' | 'separator' | 'namespace.map'}`, string>
>

const VARIABLE = /\{(db|sep|coll|sep_coll|coll_sep|sep_coll_sep)\}/g

/** Names the topic of a namespace, as MongoDB's connector's DefaultTopicMapper does. */
export class TopicMapper {
  readonly #settings: TopicSettings
  readonly #names = new Map<string, string>()
  readonly #patterns: { readonly pattern: JavaPattern; readonly template: string }[] = []

  /** Throws if `topic.namespace.map` is invalid. */
  constructor(settings: TopicSettings) {
    this.#settings = settings
    for (const [key, topic] of parseDocumentSetting(settings['topic.namespace.map'])) {
      if (typeof topic !== 'string') throw new ConfigError('All values must be strings')
      if (key.startsWith('/')) this.#addPattern(key.slice(1), topic)
      else if (key.includes('/')) throw new ConfigError(`The namespace "${key}" contains a slash`)
      else if (topic !== '') this.#names.set(key, topic)
    }
  }

  /** `collection` is empty for an event of a whole database. */
  topicOf(database: string, collection: string): string {
    const { 'topic.prefix': prefix, 'topic.suffix': suffix } = this.#settings
    return this.#join(prefix, this.#map(database, collection), suffix)
  }

  #addPattern(source: string, template: string): void {
    if (/[{}]/.test(template.replace(VARIABLE, ''))) {
      throw new ConfigError(
        `The template "${template}" may contain only {db}, {sep}, {coll}, {sep_coll}, {coll_sep} and {sep_coll_sep}`,
      )
    }
    const pattern = new JavaPattern(source)
    if (template !== '') this.#patterns.push({ pattern, template })
  }

  #map(database: string, collection: string): string {
    const namespace = collection === '' ? database : `${database}.${collection}`
    const exact = this.#names.get(namespace)
    if (exact !== undefined) return exact
    const renamed = this.#names.get(database)
    if (renamed !== undefined) return this.#join(renamed, collection)
    const template = this.#patterns.find(({ pattern }) => pattern.test(namespace))?.template
    if (template === undefined) return this.#names.get('*') ?? this.#join(database, collection)
    const parts: Readonly<Record<string, string>> = {
      db: database,
      coll: collection,
      sep: this.#settings['topic.separator'],
    }
    return template.replace(VARIABLE, (_, name: string) =>
      name.includes('coll') && collection === ''
        ? ''
        : name.replace(/([a-z]+)_?/g, (_text, part: string) => parts[part] ?? ''),
    )
  }

  #join(...parts: readonly string[]): string {
    return parts.filter((part) => part !== '').join(this.#settings['topic.separator'])
  }
}
