import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { GroupError } from '../modern/group-error.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import { inputTopicsOf, type Subtopology } from './topology.ts'

/**
 * Decides the partition counts of a topology's repartition topics. All source topics must exist.
 * Call `derive` first, then `copartition`.
 */
export class PartitionCounts {
  readonly #subtopologies: readonly Subtopology[]
  readonly #topics: TopicDirectory
  readonly #repartitionTopics: ReadonlySet<string>
  /** The repartition topics whose count the application has set. */
  readonly #fixed: ReadonlyMap<string, number>
  readonly #decided: Map<string, number>

  constructor(subtopologies: readonly Subtopology[], topics: TopicDirectory) {
    this.#subtopologies = subtopologies
    this.#topics = topics
    const sources = subtopologies.flatMap((each) => each.repartitionSourceTopics)
    this.#repartitionTopics = new Set(sources.map(({ name }) => name))
    const fixed = sources.filter(({ partitions }) => partitions !== 0)
    this.#fixed = new Map(fixed.map(({ name, partitions }) => [name, partitions]))
    this.#decided = new Map(this.#fixed)
  }

  /** The count that a repartition topic must have. */
  expected(topic: string): number {
    return this.#decided.get(topic) ?? 0
  }

  /** A subtopology has one task for each partition of its largest input topic. */
  taskCount(subtopology: Subtopology): number {
    return largest(inputTopicsOf(subtopology).map((topic) => this.#countOf(topic)))
  }

  /** Gives each repartition topic the count of the largest input of the subtopology that writes it. */
  derive(): GroupError | null {
    let waiting = this.#subtopologies
    while (waiting.length > 0) {
      const before = this.#decided.size
      waiting = waiting.filter((subtopology) => !this.#deriveSinks(subtopology))
      if (waiting.length > 0 && this.#decided.size === before) {
        return underivable('. There may be loops in the topology that cannot be resolved.')
      }
    }
    if ([...this.#repartitionTopics].every((topic) => this.#decided.has(topic))) return null
    return underivable(', because a repartition source topic is never used as a sink topic.')
  }

  /** Aligns the counts of joined topics. Returns Kafka's message if they cannot be aligned. */
  copartition(): string | null {
    for (const subtopology of this.#subtopologies) {
      for (const group of subtopology.copartitionGroups) {
        const problem = this.#align([
          ...group.sourceTopics.flatMap((index) => subtopology.sourceTopics[index] ?? []),
          ...group.repartitionSourceTopics.flatMap(
            (index) => subtopology.repartitionSourceTopics[index]?.name ?? [],
          ),
        ])
        if (problem !== null) return problem
      }
    }
    return null
  }

  /** Returns false if no input has a count yet. */
  #deriveSinks({
    sourceTopics,
    repartitionSourceTopics,
    repartitionSinkTopics,
  }: Subtopology): boolean {
    const open = repartitionSinkTopics.filter((topic) => !this.#decided.has(topic))
    const count = largest([
      ...sourceTopics.map((topic) => this.#countOf(topic)),
      ...repartitionSourceTopics.map(({ name }) => this.expected(name)),
    ])
    if (count === 0) return open.length === 0
    for (const topic of open) this.#decided.set(topic, count)
    return true
  }

  #align(group: readonly string[]): string | null {
    const internal = group.filter((topic) => this.#repartitionTopics.has(topic))
    const external = group.filter((topic) => !this.#repartitionTopics.has(topic))
    if (group.length === 0) return null
    // Without a source topic, Kafka uses the fixed counts of the whole topology, not of this group.
    const binding = external.length > 0 ? external : [...this.#fixed.keys()]
    const counts = new Set(binding.map((topic) => this.#countOf(topic)))
    if (counts.size > 1) {
      const listed = [...new Set(external.length > 0 ? external : internal)].sort()
      const text = listed.map((topic) => `${topic}=${this.#countOf(topic)}`).join(', ')
      return `Following topics do not have the same number of partitions: [{${text}}]`
    }
    const [count = largest(internal.map((topic) => this.#countOf(topic)))] = counts
    for (const topic of internal) {
      const own = this.#countOf(topic)
      if (this.#fixed.has(topic) && own !== count) {
        return `Number of partitions [${own}] of repartition topic [${topic}] doesn't match number of partitions [${count}] of the source topic.`
      }
      this.#decided.set(topic, count)
    }
    return null
  }

  /** The count of an existing topic takes precedence over the decided one. */
  #countOf(topic: string): number {
    return this.#topics.byName(topic)?.partitionCount ?? this.expected(topic)
  }
}

function largest(counts: readonly number[]): number {
  return counts.reduce((a, b) => Math.max(a, b), 0)
}

function underivable(reason: string): GroupError {
  const message = `Failed to compute number of partitions for all repartition topics${reason}`
  return new GroupError(ErrorCode.STREAMS_INVALID_TOPOLOGY, message)
}
