import type { Metadata } from '../../src/client/network/metadata.ts'
import type { TopologyPlan } from '../topology/topology-plan.ts'
import type { ApplicationTopics } from './topic-admin.ts'
import { matchPatterns } from './topic-layout.ts'

export interface TopicChange {
  readonly topic: string
  /** Whether the topic was deleted or recreated, as opposed to being new or having grown. */
  readonly isLost: boolean
}

/** Compares the consumer's metadata with the topics that the assignment was made for. */
export class TopicWatch {
  readonly #plan: TopologyPlan
  readonly #known: ApplicationTopics
  /** A new topic may be missing from a broker's metadata without having been deleted. */
  readonly #seen = new Set<string>()

  constructor(plan: TopologyPlan, known: ApplicationTopics) {
    this.#plan = plan
    this.#known = known
  }

  /** Throws `TopologyError` if a new topic matches two patterns. */
  findChange(metadata: Metadata): TopicChange | null {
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
