// Reads the parameters and bodies of the Docker API's requests.
import type { IncomingMessage } from 'node:http'
import { posix } from 'node:path'
import type { Duplex } from 'node:stream'
import type { FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { parseDurationMs, type Duration } from '../../src/base/duration.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'

/** Clients send null for omitted fields. */
export const TEXT = v.nullish(v.string(), '')
export const FLAG = v.nullish(v.boolean(), false)
export const TEXTS = v.nullish(v.array(v.string()), [])
export const LABELS = v.nullish(v.record(v.string(), v.string()), {})
export const ENDPOINT = v.nullish(
  v.object({
    Aliases: TEXTS,
    Links: TEXTS,
    IPAMConfig: v.nullish(v.object({ IPv4Address: TEXT }), {}),
  }),
  {},
)

const ANY_OBJECT = v.looseObject({})

/** The requests whose connections were upgraded to a raw stream. Node does not read their bodies. */
export const upgrades = new WeakMap<
  IncomingMessage,
  { readonly socket: Duplex; readonly body: Buffer }
>()

/** A parameter of the path or the query, or the empty string. */
export function parameter({ params, query }: FastifyRequest, name: string): string {
  const values = { ...(query as object), ...(params as object) } as Record<
    string,
    string | string[]
  >
  return [values[name] ?? ''].flat()[0] ?? ''
}

export function flag(request: FastifyRequest, name: string): boolean {
  return isTrue(parameter(request, name))
}

export function isTrue(text: string): boolean {
  return !/^(|0|no|false|none)$/i.test(text.trim())
}

/** Returns null if the parameter is absent. Throws `ConfigError`. */
export function integer(request: FastifyRequest, name: string): number | null {
  const text = parameter(request, name)
  if (/^([+-]?\d+)?$/.test(text)) return text === '' ? null : Number(text)
  throw new ConfigError(`Expected an integer for "${name}", found "${text}"`)
}

/** Reads Unix seconds, a date, or a duration before now. Returns null for none. Throws `ConfigError`. */
export function timeOf(text: string): number | null {
  if (/^\d*(\.\d+)?$/.test(text)) return Math.floor(Number(text) * 1000) || null
  if (/^\d{4}-/.test(text) && !Number.isNaN(Date.parse(text))) return Date.parse(text)

  const parts = text.split(/(?<=[a-z])(?=\d)/) as Duration[]
  return parts.reduce<number>((timeMs, part) => timeMs - parseDurationMs(part), Date.now())
}

/** Throws `ConfigError`. */
export function bodyOf<Schema extends v.GenericSchema>(
  request: FastifyRequest,
  schema: Schema,
): v.InferOutput<Schema> {
  const body = upgrades.get(request.raw)?.body ?? (request.body as Buffer | undefined)
  return parse('request body', body?.toString() ?? '', schema)
}

/** Every field of the body. Throws `ConfigError`. */
export function jsonOf(request: FastifyRequest): object {
  return bodyOf(request, ANY_OBJECT)
}

/** The names and the fixed address under which an endpoint's container is reached. */
export function aliasesOf({ Aliases, IPAMConfig }: v.InferOutput<typeof ENDPOINT>): string[] {
  return [...Aliases, IPAMConfig.IPv4Address].filter(Boolean)
}

/** Reads `CONTAINER` or `CONTAINER:ALIAS`, where each name may be a path. */
export function linksOf(links: readonly string[]): Map<string, string> {
  const entries = links.map((link) => {
    const [name = '', alias = name] = link.split(':').map((part) => posix.basename(part))
    return [alias.toLowerCase(), name] as const
  })
  return new Map(entries)
}

/** Reads a list of `NAME=value`. */
export function variablesOf(entries: readonly string[]): Record<string, string> {
  const pairs = entries.map((entry) => entry.split(/=(.*)/s))
  return Object.fromEntries(
    pairs.flatMap(([name = '', value]) => (value === undefined ? [] : [[name, value]])),
  )
}

/** Throws `ConfigError`. */
export function parse<Schema extends v.GenericSchema>(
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
