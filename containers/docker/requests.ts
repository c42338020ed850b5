// Reads the parameters, filters and bodies of the Docker API's requests.
import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import type { FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { ConfigError, messageOf } from '../../src/base/errors.ts'

/** Clients send null for omitted fields. */
export const TEXT = v.nullish(v.string(), '')
export const FLAG = v.nullish(v.boolean(), false)
export const TEXTS = v.nullish(v.array(v.string()), [])
export const LABELS = v.nullish(v.record(v.string(), v.string()), {})
export const ENDPOINT = v.nullish(v.object({ Aliases: TEXTS }), {})

const FILTERS = v.record(
  v.string(),
  v.union([v.array(v.string()), v.record(v.string(), v.boolean())]),
)

/** The requests whose connections were upgraded to a raw stream. Node does not read their bodies. */
export const upgrades = new WeakMap<
  IncomingMessage,
  { readonly socket: Duplex; readonly body: Buffer }
>()

/** By filter name, whether an object matches one of the filter's values. */
export type Filters<T> = Readonly<Record<string, (object: T, value: string) => boolean>>

/** A parameter of the path or the query, or the empty string. */
export function parameter({ params, query }: FastifyRequest, name: string): string {
  const values = { ...(query as object), ...(params as object) } as Record<
    string,
    string | string[]
  >
  return [values[name] ?? ''].flat()[0] ?? ''
}

export function flag(request: FastifyRequest, name: string): boolean {
  return !/^(|0|no|false|none)$/i.test(parameter(request, name).trim())
}

/** Throws `ConfigError`. */
export function bodyOf<Schema extends v.GenericSchema>(
  request: FastifyRequest,
  schema: Schema,
): v.InferOutput<Schema> {
  const body = upgrades.get(request.raw)?.body ?? (request.body as Buffer | undefined)
  return parse('request body', body?.toString() ?? '', schema)
}

/** An object must have every label, and one of the values of each other filter. Throws `ConfigError`. */
export function select<T>(
  request: FastifyRequest,
  objects: readonly T[],
  filters: Filters<T>,
): T[] {
  const given = Object.entries(parse('filters', parameter(request, 'filters'), FILTERS))
  const tests = given.map(([name, list]) => {
    const matches = Object.hasOwn(filters, name) ? filters[name] : undefined
    if (matches === undefined)
      throw new ConfigError(`Kafkette does not support the filter "${name}"`)

    const values = Array.isArray(list) ? list : Object.keys(list)
    return (object: T): boolean =>
      name === 'label' || values.length === 0
        ? values.every((value) => matches(object, value))
        : values.some((value) => matches(object, value))
  })
  return objects.filter((object) => tests.every((test) => test(object)))
}

/** `filter` is `name` or `name=value`. */
export function hasLabel(labels: Readonly<Record<string, string>>, filter: string): boolean {
  const [name = '', value] = filter.split(/=(.*)/s)
  return Object.hasOwn(labels, name) && (value === undefined || labels[name] === value)
}

/** Docker takes a regular expression, of which clients use only the anchors. */
export function matchesName(name: string, filter: string): boolean {
  const text = filter.replace(/^\^?\/?\??/, '').replace(/\$$/, '')
  return (
    name.includes(text) &&
    (!filter.startsWith('^') || name.startsWith(text)) &&
    (!filter.endsWith('$') || name.endsWith(text))
  )
}

/** Reads a list of `NAME=value`. */
export function variablesOf(entries: readonly string[]): Record<string, string> {
  const pairs = entries.map((entry) => entry.split(/=(.*)/s))
  return Object.fromEntries(
    pairs.flatMap(([name = '', value]) => (value === undefined ? [] : [[name, value]])),
  )
}

function parse<Schema extends v.GenericSchema>(
  subject: string,
  text: string,
  schema: Schema,
): v.InferOutput<Schema> {
  let value: unknown
  try {
    value = JSON.parse(text.trim() || '{}') ?? {}
  } catch (error) {
    throw new ConfigError(`Invalid ${subject}: ${messageOf(error)}`)
  }

  const result = v.safeParse(schema, value)
  if (result.success) return result.output

  const [issue] = result.issues
  throw new ConfigError(
    `Invalid ${subject}: ${v.getDotPath(issue) ?? 'it'} must be ${issue.expected ?? 'valid'}`,
  )
}
