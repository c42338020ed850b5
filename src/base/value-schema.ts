// Valibot schemas with the limits and error messages that hand-written files and options use.
import * as v from 'valibot'
import { ConfigError } from './errors.ts'
import { isObject } from './is-object.ts'
import { didYouMean } from './nearest-name.ts'

const MAX_MS = 86_400_000
const SHOWN_CHARACTERS = 60

type DeepReadonly<T> = T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T

export type Infer<Schema extends v.GenericSchema> = DeepReadonly<v.InferOutput<Schema>>

/**
 * Throws a one-line `ConfigError` with the path of the first invalid field. Valibot's output is
 * discarded because it reorders keys, and the order of a fault's parameters is part of the trace.
 */
export function assertValid<Schema extends v.GenericSchema>(
  schema: Schema,
  value: unknown,
  root: string,
): asserts value is Infer<Schema> {
  const issue = v.safeParse(schema, value, { abortEarly: true }).issues?.[0]
  if (issue === undefined) return
  const path = (issue.path ?? [])
    .filter(({ origin }) => origin === 'value')
    .map(({ key }) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`))
  throw new ConfigError(`${root}${path.join('')}: ${issue.message}`)
}

export const string = v.string(expected('a string'))
export const nonEmptyString = v.pipe(string, v.nonEmpty(expected('a non-empty string')))
export const boolean = v.boolean(expected('true or false'))
export const number = v.pipe(v.number(expected('a number')), v.finite(expected('a finite number')))
export const ms = integer(0, MAX_MS)
export const positiveMs = integer(1, MAX_MS)
export const permille = integer(0, 1000)

/** Valibot treats arrays as objects. */
export const plainObject = v.custom<Record<string, unknown>>(isObject, expected('an object'))
export const stringMap = v.pipe(plainObject, v.record(v.string(), string))

export function integer(min: number, max = Number.MAX_SAFE_INTEGER) {
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
  const message = expected(`an integer ${range}`)
  return v.pipe(
    v.number(message),
    v.integer(message),
    v.minValue(min, message),
    v.maxValue(max, message),
  )
}

export function oneOf<const Options extends readonly (string | number)[]>(options: Options) {
  return v.picklist(options, notOneOf(options))
}

export function array<Item extends v.GenericSchema>(item: Item) {
  return v.array(item, expected('an array'))
}

/** An object with exactly these fields. */
export function object<const Entries extends v.ObjectEntries>(entries: Entries) {
  const known = Object.keys(entries)
  return v.strictObject(entries, ({ input, path }) => {
    const parent = path?.[0].input ?? input
    if (!isObject(parent)) return expected('an object')({ input: parent })
    // A misspelt field is also a missing one, and the misspelling is the more useful to report.
    const unknown = Object.keys(parent).find((name) => !known.includes(name))
    if (unknown === undefined) return `missing field "${String(path?.[0].key)}"`
    const hint = didYouMean(unknown, known) || `; known fields: ${known.join(', ') || 'none'}`
    return `unknown field ${show(unknown)}${hint}`
  })
}

/** A union of objects that are distinguished by `kind`. The error message suggests `kinds`. */
export function byKind<const Options extends v.VariantOptions<'kind'>>(
  options: Options,
  kinds: readonly string[],
) {
  return v.variant('kind', options, (issue) =>
    (issue.path === undefined ? expected('an object') : notOneOf(kinds))(issue),
  )
}

type Message = (issue: { readonly input: unknown }) => string

export function expected(what: string): Message {
  return ({ input }) => `expected ${what}, found ${show(input)}`
}

function notOneOf(options: readonly (string | number)[]): Message {
  return ({ input }) => {
    const hint = typeof input === 'string' ? didYouMean(input, options.filter(isString)) : ''
    if (hint !== '') return `unknown value ${show(input)}${hint}`
    return expected(`${options.length > 1 ? 'one of ' : ''}${options.join(', ')}`)({ input })
  }
}

function isString(value: unknown): value is string {
  return typeof value === 'string'
}

/** Objects and arrays are not printed, because they may be arbitrarily large or deeply nested. */
function show(value: unknown): string {
  if (value === undefined) return 'nothing'
  if (Array.isArray(value)) return value.length === 0 ? 'an empty array' : 'an array'
  if (isObject(value)) return 'an object'
  if (typeof value === 'bigint') return 'a bigint'
  const text = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? typeof value)
  return text.length <= SHOWN_CHARACTERS ? text : `${text.slice(0, SHOWN_CHARACTERS)}...`
}
