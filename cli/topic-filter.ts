import { JavaPattern } from '../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../src/base/patterns/pattern-error.ts'
import { isInternalTopic } from '../src/base/topic-name.ts'
import { ToolError } from './tool-errors.ts'

const MAX_NAME_LENGTH = 249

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
  const problem = problemWith(name)
  if (problem === null) return
  const javaClass = 'org.apache.kafka.common.errors.InvalidTopicException'
  throw new ToolError(`Topic name is invalid: ${problem}`, javaClass)
}

function problemWith(name: string): string | null {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return "'.' or '..' is not allowed"
  if (name.length > MAX_NAME_LENGTH) {
    return `the length of '${name}' is longer than the max allowed length ${MAX_NAME_LENGTH}`
  }
  if (/^[a-zA-Z0-9._-]+$/.test(name)) return null
  return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
}
