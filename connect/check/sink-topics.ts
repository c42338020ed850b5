import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import type { PreviewInput } from '../api/preview.ts'
import { exampleMatches } from '../common/pattern-examples.ts'
import { listOf, type CheckedConnector } from './checked-connector.ts'

export function subscriptionOf({ properties }: CheckedConnector): (topic: string) => boolean {
  const topics = new Set(listOf(properties.topics))
  const text = (properties['topics.regex'] ?? '').trim()
  const pattern = text === '' ? null : catchPatternError(() => new JavaPattern(text))
  return (topic) =>
    topics.has(topic) ||
    (pattern instanceof JavaPattern && catchPatternError(() => pattern.test(topic)) === true)
}

/** The topics that a sink lists, or examples of those that its pattern matches. */
export function topicsOf({
  properties,
}: Pick<CheckedConnector, 'properties'>): readonly PreviewInput[] {
  const pattern = (properties['topics.regex'] ?? '').trim()
  if (pattern === '') return listOf(properties.topics).map((topic) => ({ topic, isAssumed: false }))

  return exampleMatches(pattern).map((topic) => ({ topic, isAssumed: true }))
}
