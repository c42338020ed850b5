import type { Metadata } from '../network/metadata.ts'
import type { SubscriptionMode } from './subscription-state.ts'

/** The topics that a subscription means as the metadata is now, sorted; a pattern of the broker's finds none here. */
export function subscribedTopics(
  mode: SubscriptionMode,
  metadata: Metadata,
  excludesInternalTopics: boolean,
): readonly string[] {
  if (mode.kind === 'topics') return [...new Set(mode.topics)].sort()
  if (mode.kind !== 'pattern') return []
  return [...metadata.topics.values()]
    .filter(({ isInternal }) => !(isInternal && excludesInternalTopics))
    .map(({ name }) => name)
    .filter((name) => mode.pattern.test(name))
    .sort()
}
