import { setting, type ConfigKey } from '../../src/base/config-def.ts'
import { invalidValue } from '../../src/base/config-value.ts'
import { regexProblem } from '../api/regex-problem.ts'

/** Shared by the transforms that read fields. */
export const REPLACE_NULL: ConfigKey = setting('replace.null.with.default', 'boolean', true, {
  documentation: 'Whether to replace a null field with its default value, if it has one.',
})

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
