import type { Metadata } from '../../../src/client/network/metadata.ts'
import type { TopologyPlan } from '../topology/topology-plan.ts'
import type { PartitionReader } from './partition-reader.ts'
import type { ApplicationTopics } from './topic-admin.ts'
import { hasPatternSource, matchPatterns } from './topic-layout.ts'

export interface TopicChange {
  readonly topic: string
  /** Whether the topic was deleted or recreated, as opposed to being new or having grown. */
  readonly isLost: boolean
}

/** Compares the consumer's metadata with the topics that the assignment was made for. */
export class TopicWatch {
  readonly #plan: TopologyPlan
  readonly #known: ApplicationTopics
  readonly #metadata: Metadata
  /** A new topic may be missing from a broker's metadata without having been deleted. */
  readonly #seen = new Set<string>()

  /** Also makes the reader track exactly these topics, and drops what it has cached about others. */
  constructor(plan: TopologyPlan, known: ApplicationTopics, { cluster, updater }: PartitionReader) {
    const { metadata } = cluster
    this.#plan = plan
    this.#known = known
    this.#metadata = metadata
    for (const name of new Set([...updater.trackedTopics, ...metadata.topics.keys()])) {
      const cached = metadata.topic(name)
      const expected = known.topics.get(name)
      if (cached !== null && cached.id === expected?.id) this.#seen.add(name)
      if (this.#seen.has(name) && cached?.partitions.length === expected?.partitionCount) continue
      updater.untrack([name])
      metadata.forgetTopic(name)
    }
    updater.track(known.topics.keys())
    updater.trackAll(hasPatternSource(plan))
  }

  /** Call it after each metadata update. Throws `TopologyError` if a topic matches two patterns. */
  findChange(): TopicChange | null {
    const metadata = this.#metadata
    const { topics } = this.#known
    for (const [topic, { id, partitionCount }] of topics) {
      const current = metadata.topic(topic)
      if (current?.id === id) this.#seen.add(topic)
      else if (this.#seen.has(topic)) return { topic, isLost: true }
      if (current !== null && current.partitions.length > partitionCount) {
        return { topic, isLost: false }
      }
    }
    const others = [...metadata.topics.values()]
      .filter(({ name, isInternal }) => !isInternal && !topics.has(name))
      .map(({ name }) => name)
    const [topic] = matchPatterns(this.#plan, others).keys()
    return topic === undefined ? null : { topic, isLost: false }
  }
}
