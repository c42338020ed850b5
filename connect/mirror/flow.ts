import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { FlowSide } from './client-settings.ts'
import { HEARTBEATS_TOPIC, ReplicationPolicy } from './replication-policy.ts'
import {
  isIdentity,
  takesTopicsForCycles,
  type CheckpointValues,
  type CommonValues,
  type MirrorSourceValues,
  type TopicValues,
} from './settings.ts'

export type NameFilter = (name: string) => boolean

export function policyOf(values: CommonValues): ReplicationPolicy {
  const separator = values['replication.policy.separator']
  return new ReplicationPolicy({
    isIdentity: isIdentity(values),
    separator,
    internalSeparator: values['replication.policy.internal.topic.separator.enabled']
      ? separator
      : '.',
  })
}

/** Accepts a name that matches one of `included` and none of `excluded`. */
export function nameFilter(included: readonly string[], excluded: readonly string[]): NameFilter {
  const isIncluded = anyOf(included)
  const isExcluded = anyOf(excluded)
  return (name) => isIncluded(name) && !isExcluded(name)
}

function anyOf(sources: readonly string[]): NameFilter {
  const patterns = sources.map((source) => new JavaPattern(source))
  return (name) => patterns.some(({ test }) => test(name))
}

/**
 * Accepts the source topics that a flow replicates. A topic never returns to an earlier cluster.
 * Since Kafka 4.4, the default policy also skips a name that has the source's own alias as a prefix.
 */
export function replicatedTopics(values: MirrorSourceValues): NameFilter {
  const policy = policyOf(values)
  const isSelected = nameFilter(values.topics, values['topics.exclude'])
  return (topic) =>
    (isSelected(topic) ||
      (values['heartbeats.replication.enabled'] && policy.isHeartbeats(topic))) &&
    !policy.isInternal(topic) &&
    (!takesTopicsForCycles(values) || topic.endsWith(HEARTBEATS_TOPIC)) &&
    !policy.cameFrom(values['target.cluster.alias'], topic) &&
    (isIdentity(values) || !policy.cameFrom(values['source.cluster.alias'], topic))
}

export function offsetSyncsLocation(values: TopicValues): {
  readonly side: FlowSide
  readonly topic: string
} {
  const isOnSource = values['offset-syncs.topic.location'].toLowerCase() === 'source'
  const otherAlias = values[isOnSource ? 'target.cluster.alias' : 'source.cluster.alias']
  return {
    side: isOnSource ? 'source' : 'target',
    topic: policyOf(values).offsetSyncsTopic(otherAlias),
  }
}

/** Returns null if the feature is disabled. */
export function intervalMs(isEnabled: boolean, seconds: number): number | null {
  return isEnabled && seconds > 0 ? seconds * 1000 : null
}

export function checkpointIntervalMs(values: CheckpointValues): number | null {
  return intervalMs(values['emit.checkpoints.enabled'], values['emit.checkpoints.interval.seconds'])
}

export function groupSyncIntervalMs(values: CheckpointValues): number | null {
  return intervalMs(
    values['sync.group.offsets.enabled'],
    values['sync.group.offsets.interval.seconds'],
  )
}

/** Deals the items out in turn, to at most `maxTasks` tasks. */
export function spread<T>(items: readonly T[], maxTasks: number): readonly (readonly T[])[] {
  return [...Map.groupBy(items, (_, index) => index % maxTasks).values()]
}
