import type { ConfigProblem } from './errors.ts'
import { validateParsedValue, toProblem, type ConfigKey, type CheckResult } from './config-def.ts'
import { invalidValue, parseConfigValue, type ConfigValue } from './config-value.ts'

/** Unparsed values from a JSON request, which may contain explicit nulls. */
export type RawConfigValues = Readonly<Record<string, string | null>>

/** The validation result for one property (Kafka's `ConfigValue`). */
export interface ValidatedConfigValue {
  readonly name: string
  /** Null if the property is unset or could not be parsed. */
  readonly value: ConfigValue
  readonly errors: ConfigProblem[]
  readonly recommended: readonly ConfigValue[]
  readonly isVisible: boolean
}

/** Resolves an alias to a fully qualified class name; returns null for an unknown class. */
export type ClassResolver = (name: string) => string | null

/**
 * Validates every property and collects the errors, whereas `ConfigDef.parse` throws the first. The
 * messages match those of Kafka's `ConfigDef.validate`. Unknown properties are ignored.
 */
export function validateConfigs(
  keys: Iterable<ConfigKey>,
  raw: RawConfigValues,
  resolveClass: ClassResolver = (name) => name,
): Map<string, ValidatedConfigValue> {
  const read = [...keys].map((key) => readValue(key, raw, resolveClass))
  const values = new Map(read.map(({ key, value }) => [key.name, value]))
  return new Map(
    read.map(({ key, value, errors }) => {
      const recommender = key.about?.recommender
      const recommended = recommender?.validValues?.(values) ?? []
      const isVisible = recommender?.isVisible?.(values) ?? true
      return [key.name, { name: key.name, value, errors, recommended, isVisible }]
    }),
  )
}

/** Returns the error message if a value, which may be null, is invalid; otherwise null. */
export function validateNullableValue(key: ConfigKey, value: ConfigValue): CheckResult {
  if (value !== null) return validateParsedValue(key, value)
  const { name, valid, defaultValue } = key
  // A validator accepts null only if the property's default is null.
  if (valid === null || defaultValue === null) return key.check?.(null) ?? null
  if (/^\[-?[\d.]+,\.\.\./.test(valid)) return invalidValue(name, 'null', 'Value must be non-null')
  const choices = /^(\(case insensitive\) )?\[([\w, ]+)\]$/.exec(valid)
  if (choices === null) return key.check?.(null) ?? null
  const how = choices[1] === undefined ? '' : ' (case insensitive)'
  return invalidValue(name, 'null', `String must be one of${how}: ${choices[2] ?? ''}`)
}

function readValue(
  key: ConfigKey,
  raw: RawConfigValues,
  resolveClass: ClassResolver,
): { readonly key: ConfigKey; readonly value: ConfigValue; readonly errors: ConfigProblem[] } {
  const { name, type, defaultValue } = key
  const errors: ConfigProblem[] = []
  let value: ConfigValue = null
  const text = Object.hasOwn(raw, name) ? raw[name] : undefined
  if (text === undefined) {
    if (defaultValue === undefined) {
      errors.push({
        message: `Missing required configuration "${name}" which has no default value.`,
      })
    } else value = defaultValue
  } else if (text !== null) {
    const parsed = parseConfigValue(type, text)
    if ('problem' in parsed) {
      errors.push({ kind: 'wrong-type', message: invalidValue(name, text, parsed.problem) })
    } else value = parsed.value
    if (type === 'class' && value !== null) {
      value = resolveClass(String(value))
      if (value === null) {
        errors.push({ message: invalidValue(name, text, `Class ${text} could not be found.`) })
      }
    }
  }
  const problem = toProblem(validateNullableValue(key, value))
  if (problem !== null) errors.push(problem)
  return { key, value, errors }
}
