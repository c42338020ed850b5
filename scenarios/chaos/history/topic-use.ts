import type { TopicEntry } from '../../../failures/history/journal/index.ts'
import { eventsOf, type History } from './history.ts'

export interface TopicRoles {
  readonly written: ReadonlySet<string>
  /** The application creates these and reads them back, as Kafka Streams does with its state. */
  readonly internal: ReadonlySet<string>
  /** The internal topics, and all others that the application fetches from. */
  readonly readBack: ReadonlySet<string>
}

export function findTopicRoles(history: Pick<History, 'events'>): TopicRoles {
  const entries = eventsOf(history, 'topic')
  const topicsOf = (...uses: readonly TopicEntry['use'][]): readonly string[] =>
    entries.filter(({ use }) => uses.includes(use)).map(({ topic }) => topic)

  // A client does not fetch from a changelog whose offsets show that it is empty.
  const read = topicsOf('fetch', 'list-offsets')
  const internal = topicsOf('create').filter((topic) => read.includes(topic))

  return {
    written: new Set(topicsOf('produce')),
    internal: new Set(internal),
    readBack: new Set([...internal, ...topicsOf('fetch')]),
  }
}

/** In a pattern, `*` stands for any characters. */
export function matchesTopic(patterns: readonly string[], topic: string): boolean {
  return patterns.some((pattern) => {
    const source = pattern.replaceAll(/[^\w*]/g, '\\$&').replaceAll(/\*+/g, '.*')
    return new RegExp(`^${source}$`).test(topic)
  })
}
