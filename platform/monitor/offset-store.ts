import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import { cacheByName } from '../../src/base/patterns/java-pattern.ts'
import { PatternError } from '../../src/base/patterns/pattern-error.ts'
import { compileRe2, type Re2Pattern } from '../../src/base/patterns/re2.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { MonitoredCommit, PartitionWindow } from './evaluator.ts'
import { GroupMembers } from './group-members.ts'
import type { MonitorSettings } from './settings.ts'

// Estimates of the heap that a group, a partition's window and a commit take.
const GROUP_BYTES = 1024
const WINDOW_BYTES = 240
const COMMIT_BYTES = 96
/** A count that comes this close to the limit fails too, or every commit would cause another. */
const MAX_STATE_SHARE = 0.95

/** A group and the partition of `__consumer_offsets` that holds its records. */
export interface GroupSource {
  readonly group: string
  readonly offsetsPartition: number
}

export interface NewCommit extends TopicPartition {
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  /** Whether the commit was written before the monitor began to read. */
  readonly isBackfill: boolean
}

export interface ListedTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: { readonly length: number }
}

interface Topic {
  readonly id: Uuid
  /** The recent end offsets of each partition. */
  readonly endOffsets: readonly Offset[][]
}

interface Group {
  readonly offsetsPartition: number
  /** The recent commits by topic and partition. No map or list is empty. */
  readonly commits: Map<string, Map<number, MonitoredCommit[]>>
  readonly members: GroupMembers
  lastCommitMs: TimestampMs
}

/**
 * The last `intervals` end offsets of each partition and commits of each group. Commits for a topic
 * that is not in the topic list are hidden rather than dropped, because the list may be stale. If
 * the topic was deleted, the coordinator's tombstones remove them.
 */
export class OffsetWindow {
  /** The partitions of `__consumer_offsets` being backfilled. Their groups are hidden. */
  readonly loading = new Set<number>()
  /** Set by a commit for an unlisted partition, and cleared by `setTopics`. */
  isTopicListStale = false
  readonly #settings: MonitorSettings
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #isMonitored: (group: string) => boolean
  readonly #groups = new Map<string, Group>()
  #topics: ReadonlyMap<string, Topic> = new Map()
  #topicNames: ReadonlyMap<Uuid, string> = new Map()
  /** Includes whatever has been removed since the last count. */
  #stateBytes = 0

  /** Throws `ConfigError` if the group allowlist or denylist is invalid. */
  constructor(settings: MonitorSettings, clock: Pick<Clock, 'wallMs'>) {
    this.#settings = settings
    this.#clock = clock
    this.#isMonitored = createGroupFilter(settings)
  }

  /** Replaces the topic list. A recreated topic loses its end offsets. */
  setTopics(listed: readonly ListedTopic[]): void {
    const topics = new Map<string, Topic>()
    for (const { name, id, partitions } of listed) {
      const old = this.#topics.get(name)
      const kept = old?.id === id ? old.endOffsets : []
      const endOffsets = Array.from({ length: partitions.length }, (_, index) => kept[index] ?? [])
      topics.set(name, { id, endOffsets })
    }
    this.#topics = topics
    this.#topicNames = new Map(listed.map(({ id, name }) => [id, name]))
    this.isTopicListStale = false
  }

  addEndOffset(topic: string, partition: number, offset: Offset): void {
    const window = this.#topics.get(topic)?.endOffsets[partition]
    if (window !== undefined) this.#append(window, offset)
  }

  /** Commits must be added in log order. Throws `KafketteError` MEMORY_LIMIT. */
  addCommit(source: GroupSource, commit: NewCommit): void {
    const { topic, partition, offset, timestampMs } = commit
    const group = this.#isExpired(timestampMs) ? null : this.#open(source)
    if (group === null) return
    const endOffsets = this.#topics.get(topic)?.endOffsets[partition]
    this.isTopicListStale ||= endOffsets === undefined
    const end = commit.isBackfill ? undefined : endOffsets?.at(-1)
    const partitions = group.commits.get(topic) ?? new Map<number, MonitoredCommit[]>()
    const window = partitions.get(partition) ?? []
    if (window.length < this.#settings.intervals)
      this.#charge(COMMIT_BYTES + (window.length === 0 ? WINDOW_BYTES : 0))
    group.commits.set(topic, partitions.set(partition, window))
    group.lastCommitMs = Math.max(group.lastCommitMs, timestampMs)
    const distanceMs = Math.abs(timestampMs - (window.at(-1)?.timestamp ?? Infinity))
    // Keeping the replaced timestamp lets the window advance under a steady stream of commits.
    const replaced = distanceMs < this.#settings.minDistanceMs ? window.pop() : undefined
    this.#append(window, {
      offset,
      timestamp: replaced?.timestamp ?? timestampMs,
      observedAt: this.#clock.wallMs(),
      lag: end === undefined ? null : Math.max(0, end - offset),
    })
  }

  /** Removes the commits of a group, of one of its topics, or of one partition. */
  removeCommits(group: string, topic?: string, partition?: number): void {
    const commits = this.#groups.get(group)?.commits
    if (topic === undefined) return commits?.clear()
    const partitions = commits?.get(topic)
    if (partition !== undefined) partitions?.delete(partition)
    if (partition === undefined || partitions?.size === 0) commits?.delete(topic)
  }

  /** Returns the group's members for updating, or null if the group is not monitored. */
  membersOf(source: GroupSource): GroupMembers | null {
    return this.#open(source)?.members ?? null
  }

  /** Frees the memory of expired and deleted groups, which are already hidden. */
  purge(): void {
    for (const [name, group] of this.#groups) {
      if (this.#isExpired(group.lastCommitMs)) group.commits.clear()
      if (group.commits.size === 0 && group.members.isEmpty) this.#groups.delete(name)
    }
  }

  clearGroups(): void {
    this.#groups.clear()
    this.loading.clear()
  }

  topics(): readonly string[] {
    return [...this.#topics.keys()].sort()
  }

  endOffset(topic: string, partition: number): Offset | null {
    return this.#topics.get(topic)?.endOffsets[partition]?.at(-1) ?? null
  }

  /** Returns each partition's end offset, or -1 if it is not known yet. Null if unlisted. */
  endOffsets(topic: string): readonly Offset[] | null {
    return this.#topics.get(topic)?.endOffsets.map((window) => window.at(-1) ?? -1) ?? null
  }

  /** Lists the groups that have commits, for any topic or for the given one. */
  groups(topic?: string): readonly string[] {
    const hasCommits = (group: Group): boolean =>
      this.#visibleTopics(group).some((each) => topic === undefined || each === topic)
    return [...this.#groups].flatMap(([name, group]) => (hasCommits(group) ? [name] : [])).sort()
  }

  /** Returns every partition of the topics that the group commits to. Empty for unknown groups. */
  windows(name: string): readonly PartitionWindow[] {
    const group = this.#groups.get(name)
    if (group === undefined) return []
    const owners = group.members.owners(this.#topicNames)
    return this.#visibleTopics(group).flatMap((topic) =>
      (this.#topics.get(topic)?.endOffsets ?? []).map((endOffsets, partition) => {
        const owner = owners.get(topicPartitionKey(topic, partition))
        return {
          topic,
          partition,
          commits: group.commits.get(topic)?.get(partition) ?? [],
          endOffsets,
          owner: owner?.clientHost ?? '',
          clientId: owner?.clientId ?? '',
        }
      }),
    )
  }

  #visibleTopics({ offsetsPartition, lastCommitMs, commits }: Group): readonly string[] {
    if (this.loading.has(offsetsPartition) || this.#isExpired(lastCommitMs)) return []
    return [...commits.keys()].filter((topic) => this.#topics.has(topic)).sort()
  }

  #open({ group: name, offsetsPartition }: GroupSource): Group | null {
    const known = this.#groups.get(name)
    if (known !== undefined || !this.#isMonitored(name)) return known ?? null
    this.#charge(GROUP_BYTES)
    const members = new GroupMembers()
    const group: Group = { offsetsPartition, commits: new Map(), members, lastCommitMs: -Infinity }
    this.#groups.set(name, group)
    return group
  }

  /** Dropping commits instead would report stale groups as stalled, or miss a lagging one. */
  #charge(bytes: number): void {
    const { maxStateBytes } = this.#settings
    this.#stateBytes += bytes
    if (this.#stateBytes <= maxStateBytes) return
    this.#stateBytes = bytes + this.#groups.size * GROUP_BYTES
    for (const { commits } of this.#groups.values()) {
      for (const partitions of commits.values()) {
        for (const { length } of partitions.values())
          this.#stateBytes += WINDOW_BYTES + length * COMMIT_BYTES
      }
    }
    if (this.#stateBytes <= maxStateBytes * MAX_STATE_SHARE) return
    throw new KafketteError(
      'MEMORY_LIMIT',
      `The commits of ${this.#groups.size} groups need more than ${Math.round(maxStateBytes / 2 ** 20)} MiB; ` +
        'select groups with --group-allowlist, lower --intervals, or raise --max-old-space-size',
    )
  }

  #isExpired(timestampMs: TimestampMs): boolean {
    return this.#clock.wallMs() - timestampMs > this.#settings.expireGroupMs
  }

  #append<T>(window: T[], entry: T): void {
    if (window.push(entry) > this.#settings.intervals) window.shift()
  }
}

/** Returns a test for whether a group is monitored. Throws `ConfigError` for an invalid pattern. */
function createGroupFilter(settings: MonitorSettings): (group: string) => boolean {
  const allowed = compile('allowlist', settings.groupAllowlist)
  const denied = compile('denylist', settings.groupDenylist)
  return cacheByName((group) => allowed?.test(group) !== false && denied?.test(group) !== true)
}

/** As in Burrow, an empty pattern is the same as none. */
function compile(list: string, source: string | null): Re2Pattern | null {
  if (source === null || source === '') return null
  const pattern = compileRe2(source)
  if (!(pattern instanceof PatternError)) return pattern
  throw new ConfigError(`The group ${list} "${source}" is not an RE2 pattern: ${pattern.message}`)
}
