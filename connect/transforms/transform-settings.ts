import { setting, type Config, type ConfigKey } from '../../src/base/config-def.ts'
import { invalidValue } from '../../src/base/config-value.ts'
import { regexProblem } from '../api/regex-problem.ts'
import { DatePattern } from '../../src/base/dates/date-pattern.ts'
import { splitJavaPattern } from '../../src/base/dates/pattern-fields.ts'
import { rejectDifference } from '../api/differences.ts'
import type { PluginContext } from '../api/plugin-types.ts'
import { FieldPath } from './field-path.ts'

/** Shared by the transforms that read fields. */
export const REPLACE_NULL: ConfigKey = setting('replace.null.with.default', 'boolean', true, {
  documentation: 'Whether to replace a null field with its default value, if it has one.',
})

export const FIELD_SYNTAX: ConfigKey = setting('field.syntax.version', 'string', 'V1', {
  importance: 'high',
  valid: '(case insensitive) [V1, V2]',
  documentation:
    'V1 accesses only top-level fields. V2 also accepts dotted paths to nested fields, in which backticks quote names that contain dots.',
})

export function readFieldPath(text: string, config: Config): FieldPath {
  return new FieldPath(text, config.string(FIELD_SYNTAX.name).toUpperCase() === 'V2' ? 'V2' : 'V1')
}

/** Adds a validator, which returns Kafka's error message or null. */
function withValidator(key: ConfigKey, check: ConfigKey['check']): ConfigKey {
  return { ...key, check }
}

export function nonNull(key: ConfigKey): ConfigKey {
  return withValidator(key, (value) =>
    value === null ? invalidValue(key.name, 'null', 'entry must be non null') : null,
  )
}

/** Rejects a missing or empty list. */
export function nonEmpty(key: ConfigKey): ConfigKey {
  return withValidator(key, (value) => {
    if (value === null) return `Configuration '${key.name}' values must not be null.`
    return Array.isArray(value) && value.length === 0
      ? `Configuration '${key.name}' must not be empty. Valid values include: any non-empty value`
      : null
  })
}

/** Rejects an invalid or unsupported Java regular expression. */
export function regex(key: ConfigKey): ConfigKey {
  return withValidator(key, (value) => regexProblem(key.name, value))
}

/** Reads a list of names. Kafka rejects an empty entry, as after a trailing comma. */
export function readNames(
  config: Config,
  name: string,
  context: PluginContext,
): ReadonlySet<string> {
  const names = new Set(config.list(name))
  if (names.has('')) rejectDifference(context, `An empty entry in ${name} fails in Apache Kafka`)
  return names
}

/** Throws if the pattern is invalid. */
export function compileDatePattern(text: string, context: PluginContext): DatePattern {
  if (
    splitJavaPattern(text).some((part) => 'letter' in part && part.letter === 'X' && part.count > 3)
  ) {
    rejectDifference(context, 'A date pattern with more than three X fails in Apache Kafka')
  }
  return new DatePattern(text)
}
