import { JavaPattern } from '../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../src/base/patterns/pattern-error.ts'
import { isInternalTopic, validateTopicName } from '../src/base/topic-name.ts'
import { ToolError } from './tool-errors.ts'

/**
 * Kafka's TopicFilter.IncludeList: a pattern that must match the entire name, in which a comma
 * means "or". Throws `ToolError`.
 */
export function topicFilter(list: string): (name: string, excludeInternal: boolean) => boolean {
  const compiled = new JavaPattern(includePattern(list))
  return (name, excludeInternal) =>
    compiled.test(name) && !(excludeInternal && isInternalTopic(name))
}

/** The regular expression of a `topicFilter`. Throws `ToolError`. */
export function includePattern(list: string): string {
  const pattern = list
    .trim()
    .replaceAll(',', '|')
    .replaceAll(' ', '')
    .replace(/^["']+/, '')
    .replace(/["']+$/, '')
  const compiled = catchPatternError(() => new JavaPattern(pattern))
  if (compiled instanceof PatternError) {
    // Kafka gives no reason, but a pattern that is valid in Java needs one.
    const reason = compiled.kind === 'invalid' ? '' : ` ${compiled.message}`
    throw new ToolError(`${pattern} is an invalid regex.${reason}`, 'java.lang.RuntimeException')
  }
  return pattern
}

/** Kafka's Topic.validate. Throws `ToolError` for an invalid name. */
export function checkTopicName(name: string): void {
  const problem = validateTopicName(name)
  if (problem === null) return
  const javaClass = 'org.apache.kafka.common.errors.InvalidTopicException'
  throw new ToolError(problem, javaClass)
}
