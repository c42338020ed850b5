import { parseInteger, roundInt64 } from './int64.ts'
import type { ConfigProblemKind } from './errors.ts'
import { BY_DURATION } from './offset-reset.ts'

/** Kafka's `ConfigDef.Type`. `short` and `int` differ from `long` only in range. */
export type ConfigType =
  | 'boolean'
  | 'int'
  | 'short'
  | 'long'
  | 'double'
  | 'string'
  | 'list'
  | 'class'
  | 'password'

export type ConfigValue = boolean | number | string | readonly string[] | null

const BITS = { short: 16, int: 32, long: 64 } as const

/** Java's `String.trim` removes spaces and control characters, but no other Unicode whitespace. */
const JAVA_TRIM_PATTERN = /^[\0- ]+|(?<![\0- ])[\0- ]+$/g

/** Kafka trims a value of every type before parsing it, including a password. */
export function trimValue(text: string): string {
  return text.replace(JAVA_TRIM_PATTERN, '')
}

export type ParsedValue = { readonly value: ConfigValue } | { readonly problem: string }

/**
 * Parses a value like Kafka's `ConfigDef.parseType`: booleans are case-insensitive, and lists are
 * split at commas and trimmed. `Long.MAX_VALUE` becomes `Infinity`.
 */
export function parseConfigValue(type: ConfigType, text: string): ParsedValue {
  const trimmed = trimValue(text)
  switch (type) {
    case 'boolean':
      return parseBoolean(trimmed)
    case 'int':
    case 'short':
    case 'long': {
      const value = parseInteger(trimmed, BITS[type])
      return value === null ? { problem: notANumber(type) } : { value: roundInt64(value) }
    }
    case 'double':
      return trimmed !== '' && Number.isFinite(Number(trimmed))
        ? { value: Number(trimmed) }
        : { problem: notANumber(type) }
    case 'list':
      return { value: trimmed === '' ? [] : trimmed.split(',').map((item) => item.trim()) }
    case 'string':
    case 'class':
    case 'password':
      return { value: trimmed }
  }
}

/** An invalid value as the error message prints it, and Kafka's description of the rule. */
export interface RuleViolation {
  readonly shown: string
  readonly problem: string
  readonly kind?: ConfigProblemKind
}

/** Formats a message like Kafka's `ConfigException`. */
export function invalidValue(name: string, shown: string, problem: string): string {
  return `Invalid value ${shown} for configuration ${name}: ${problem}`
}

/** Checks `value` against a rule such as `[1,...,100]`, `[a, b]` or `non-empty string`. */
export function checkConfigValue(key: CheckedKey, value: ConfigValue): RuleViolation | null {
  const { name, valid, type } = key
  if (valid === null || value === null) return null
  const range = /^\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\]( or -1)?$/.exec(valid)
  if (range !== null) return checkRange(range, value, type)
  const rule = NAMED_RULES[valid]
  if (rule !== undefined) return rule(name, value)
  const choices = /^(\(case insensitive\) )?\[([\w, ]+)\]$/.exec(valid)
  return choices === null ? null : checkChoice(choices, value)
}

export interface CheckedKey {
  readonly name: string
  readonly type: ConfigType
  /** The valid values in the notation of Kafka's documentation. */
  readonly valid: string | null
}

type NamedRule = (name: string, value: ConfigValue) => RuleViolation | null

const THROTTLED_REPLICAS = '[partitionId]:[brokerId],[partitionId]:[brokerId],...'
const OFFSET_RESET = '[latest, earliest, by_duration:PnDTnHnMn.nS]'
const CONSUMER_OFFSET_RESET = '[latest, earliest, none, by_duration:PnDTnHnMn.nS]'

const NAMED_RULES: Readonly<Record<string, NamedRule>> = {
  'non-empty string': (_, value) =>
    value === '' ? { shown: '', problem: 'String must be non-empty' } : null,
  'non-empty list': (name, value) =>
    Array.isArray(value) && value.length === 0
      ? { shown: '[]', problem: `Configuration '${name}' must not be empty.` }
      : null,
  [THROTTLED_REPLICAS]: (name, value) => {
    const entries = Array.isArray(value) ? value.map(String) : [String(value)]
    const isLegal =
      (entries.length === 1 && entries[0] === '*') ||
      entries.every((entry) => /^\d+:\d+$/.test(entry))
    const problem = `${name} must be the literal '*' or a list of replicas in the following format: ${THROTTLED_REPLICAS}`
    return isLegal ? null : { shown: `[${entries.join(', ')}]`, problem }
  },
  [OFFSET_RESET]: offsetResetRule('earliest', 'latest'),
  [CONSUMER_OFFSET_RESET]: offsetResetRule('earliest', 'latest', 'none'),
}

function offsetResetRule(...policies: readonly string[]): NamedRule {
  return (name, value) => {
    const text = String(value)
    if (policies.includes(text) || BY_DURATION.test(text)) return null

    const listed = policies.map((policy) => `'${policy}'`).join(', ')
    const problem =
      `Invalid value \`${text}\` for configuration ${name}. The value must be either ${listed} ` +
      "or of the format 'by_duration:<PnDTnHnMn.nS>'."
    return { shown: text, problem }
  }
}

function parseBoolean(text: string): ParsedValue {
  const lower = text.toLowerCase()
  if (lower === 'true') return { value: true }
  if (lower === 'false') return { value: false }
  return { problem: 'Expected value to be either true or false' }
}

function notANumber(type: ConfigType): string {
  return `Not a number of type ${type.toUpperCase()}`
}

function checkRange(
  range: RegExpExecArray,
  value: ConfigValue,
  type: ConfigType,
): RuleViolation | null {
  const low = Number(range[1])
  const high = range[2] === undefined ? Infinity : Number(range[2])
  const number = Number(value)
  const isIntegral = type === 'double' && Number.isInteger(number)
  const shown = isIntegral ? `${number}.0` : String(number)
  if (range[3] !== undefined) {
    const isLegal = number === -1 || (number >= low && number <= high)
    const problem = `Value must be between ${low} and ${high} or equal to -1`
    return isLegal ? null : { shown, problem }
  }
  if (number < low) return { shown, problem: `Value must be at least ${low}` }
  if (number > high) return { shown, problem: `Value must be no more than ${high}` }
  return null
}

function checkChoice(choices: RegExpExecArray, value: ConfigValue): RuleViolation | null {
  const ignoreCase = choices[1] !== undefined
  const allowed = (choices[2] ?? '').split(',').map((choice) => choice.trim())
  const items = Array.isArray(value) ? value.map(String) : [String(value)]
  const same = (a: string, b: string): boolean =>
    ignoreCase ? a.toLowerCase() === b.toLowerCase() : a === b
  const wrong = items.find((item) => !allowed.some((choice) => same(choice, item)))
  if (wrong === undefined) return null
  const how = ignoreCase ? ' (case insensitive)' : ''
  return {
    shown: wrong,
    problem: `String must be one of${how}: ${allowed.join(', ')}`,
    kind: 'unknown-choice',
  }
}
