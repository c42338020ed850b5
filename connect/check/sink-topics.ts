import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import { splitList } from '../../src/base/split-list.ts'
import type { PreviewInput } from '../api/preview.ts'
import { exampleMatches } from '../common/pattern-examples.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { isLegalTopicName, validateTopicName } from '../../src/base/topic-name.ts'
import { anyNamePasses, nameCondition } from '../common/name-search.ts'
import { hasPlaceholder } from './placeholders.ts'

const LEGAL_TOPIC = String.raw`[\w.-]+`

export function subscriptionOf({ properties }: CheckedConnector): (topic: string) => boolean {
  const topics = new Set(splitList(properties.topics))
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
  if (pattern === '')
    return splitList(properties.topics).map((topic) => ({ topic, isAssumed: false }))

  return exampleMatches(pattern).map((topic) => ({ topic, isAssumed: true }))
}

/** Reports a subscription that no topic can match, which the worker would accept. */
export function checkSubscription({ properties, findings, redactor }: CheckedConnector): void {
  const pattern = (properties['topics.regex'] ?? '').trim()
  if (
    pattern !== '' &&
    !exampleMatches(pattern).some(isLegalTopicName) &&
    !canMatchTopic(pattern)
  ) {
    const message =
      'topics.regex can match no valid topic name, so the sink gets no records. It is one pattern; separate alternatives with |'
    findings.add('task-fails', 'topics.regex', message)
  }

  for (const topic of hasPlaceholder(properties.topics) ? [] : splitList(properties.topics)) {
    const problem = validateTopicName(topic)
    if (problem === null) continue

    const message = `topics: ${redactor.redact(problem)}. For a pattern, use topics.regex`
    findings.add('task-fails', 'topics', message)
  }
}

/** Returns false only if no valid topic name matches all the patterns. */
export function canMatchTopic(...patterns: readonly string[]): boolean {
  const conditions = [...patterns, LEGAL_TOPIC].map((pattern) => nameCondition([pattern], 1))
  return anyNamePasses(conditions, [true])
}
