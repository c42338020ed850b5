import type { Herder } from '../herder/herder.ts'
import type { JsonBody } from './json-body.ts'

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

export interface RestRequest {
  readonly herder: Herder
  /** The decoded path parameters. */
  readonly params: Readonly<Record<string, string>>
  readonly query: URLSearchParams
  readonly body: JsonBody
  readonly rawBody: Buffer
  header(name: string): string | null
}

export interface RestResponse {
  readonly status: number
  /** Serialized as JSON. If omitted, the response is empty. */
  readonly body?: unknown
  /** A forwarded response's JSON, sent instead of `body`. */
  readonly json?: Buffer
  readonly location?: string
}

export interface RestRoute {
  readonly method: Method
  /** Path parameters are written as `:name`. */
  readonly path: string
  /** Whether the Content-Type header, if present, must be JSON. Default: true. */
  readonly consumesJson?: boolean
  handle(request: RestRequest): RestResponse | Promise<RestResponse>
}

/** Encodes a connector's path as Kafka Connect does, leaving legal path characters unescaped. */
export function connectorPath(name: string): string {
  const encoded = encodeURIComponent(name).replace(/%(?:2[46BCF]|3[ABD]|40)/g, decodeURIComponent)
  return `/connectors/${encoded}`
}

export function ok(body: unknown): RestResponse {
  return { status: 200, body }
}

export const ACCEPTED: RestResponse = { status: 202 }
export const NO_CONTENT: RestResponse = { status: 204 }

export function param({ params }: RestRequest, name: string): string {
  return params[name] ?? ''
}

/** Parses a query parameter like a Java Boolean: only `true`, in any case, is true. */
export function flag({ query }: RestRequest, name: string): boolean {
  return query.get(name)?.toLowerCase() === 'true'
}
