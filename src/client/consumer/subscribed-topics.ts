import type { Metadata } from '../network/metadata.ts'
import type { SubscriptionMode } from './subscription-state.ts'

/** Resolves a subscription to sorted topic names. A broker-side pattern resolves to none. */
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
