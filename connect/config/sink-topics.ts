import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../src/base/patterns/pattern-error.ts'
import type { ValidatedConfigValue, RawConfigValues } from '../../src/base/config-validation.ts'
import { addError } from './distributed-checks.ts'

/**
 * A sink needs either `topics` or `topics.regex`, and must not consume its own dead letter queue
 * (Java's SinkConnectorConfig.validate).
 */
export function checkSinkTopics(
  results: Map<string, ValidatedConfigValue>,
  raw: RawConfigValues,
): void {
  const list = raw.topics ?? ''
  const pattern = raw['topics.regex'] ?? ''
  const hasList = list.trim() !== ''
  const hasPattern = pattern.trim() !== ''
  if (hasList === hasPattern) {
    const text = hasList
      ? 'topics and topics.regex are mutually exclusive options, but both are set.'
      : 'Must configure one of topics or topics.regex'
    addError(results, 'topics', list, text)
    addError(results, 'topics.regex', pattern, text)
  }
  const deadLetters = (raw['errors.deadletterqueue.topic.name'] ?? '').trim()
  if (deadLetters === '') return
  const topics = list.split(',').map((topic) => topic.trim())
  if (topics.includes(deadLetters)) {
    const shown = [...new Set(topics)].filter((topic) => topic !== '').join(', ')
    const text = `The DLQ topic '${deadLetters}' may not be included in the list of topics ('topics=[${shown}]') consumed by the connector`
    addError(results, 'topics', list, text)
  }
  if (hasPattern && matches(pattern, deadLetters)) {
    const text = `The DLQ topic '${deadLetters}' may not be matched by the regex for the topics ('topics.regex=${pattern}') consumed by the connector`
    addError(results, 'topics.regex', pattern, text)
  }
}

function matches(pattern: string, topic: string): boolean {
  // The validator of topics.regex reports an invalid pattern.
  return catchPatternError(() => new JavaPattern(pattern).test(topic)) === true
}
