import type { ApiTypes } from './messages/index.ts'
import { requestFlexibleFrom } from './messages/flexible-from.ts'
import { requestHeader, responseHeader } from './messages/header.ts'
import { Reader } from './reader.ts'
import { decodeMessage, encodeMessage, isFlexible, type Api, type Input } from './schema.ts'
import { Writer } from './writer.ts'

/** The name of a Kafka API, such as `Produce`, `Fetch` or `OffsetCommit`. */
export type ApiName = keyof ApiTypes
/** The request body of an API. One type covers all versions. */
export type RequestOf<Name extends ApiName> =
  ApiTypes[Name] extends Api<infer Req, unknown> ? Req : never
/** The response body of an API. One type covers all versions. */
export type ResponseOf<Name extends ApiName> =
  ApiTypes[Name] extends Api<unknown, infer Res> ? Res : never

const API_VERSIONS_KEY = 18

export interface DecodedRequestHeader {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  /** Positioned at the start of the body. */
  readonly reader: Reader
}

export interface DecodedResponse<Res> {
  readonly correlationId: number
  readonly body: Res
}

/** Encodes a request, including the size prefix and header. */
export function encodeRequest<Req, Res>(
  api: Api<Req, Res>,
  version: number,
  correlationId: number,
  clientId: string | null,
  body: NoInfer<Input<Req>>,
): Buffer[] {
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId, clientId }
  const writer = new Writer()
  writer.beginFrame()
  encodeMessage(requestHeader, isFlexible(api.request, version) ? 2 : 1, header, writer)
  encodeMessage(api.request, version, body, writer)
  return writer.toFrame()
}

/**
 * Versions newer than the schemas are assumed to be flexible, as ApiVersions requires, and unknown
 * API keys are assumed not to be. Throws `WireError`.
 */
export function decodeRequestHeader(frame: Buffer): DecodedRequestHeader {
  const reader = new Reader(frame)
  const apiKey = reader.int16()
  const apiVersion = reader.int16()
  reader.position = 0
  const headerVersion = apiVersion >= (requestFlexibleFrom.get(apiKey) ?? Infinity) ? 2 : 1
  const { correlationId, clientId } = decodeMessage(requestHeader, headerVersion, reader)
  return { apiKey, apiVersion, correlationId, clientId, reader }
}

/** Encodes a response, including the size prefix and header. */
export function encodeResponse<Req, Res>(
  api: Api<Req, Res>,
  version: number,
  correlationId: number,
  body: NoInfer<Input<Res>>,
): Buffer[] {
  const writer = new Writer()
  writer.beginFrame()
  encodeMessage(responseHeader, responseHeaderVersion(api, version), { correlationId }, writer)
  encodeMessage(api.response, version, body, writer)
  return writer.toFrame()
}

/** Decodes a response frame for the API and version of its request. Throws `WireError`. */
export function decodeResponse<Req, Res>(
  api: Api<Req, Res>,
  version: number,
  frame: Buffer,
): DecodedResponse<Res> {
  const { correlationId, reader } = decodeResponseHeader(api, version, frame)
  return { correlationId, body: decodeMessage(api.response, version, reader) }
}

/** The returned reader is positioned at the start of the body. */
function decodeResponseHeader(
  api: Api<unknown, unknown>,
  version: number,
  frame: Buffer,
): { readonly correlationId: number; readonly reader: Reader } {
  const reader = new Reader(frame)
  const headerVersion = responseHeaderVersion(api, version)
  const { correlationId } = decodeMessage(responseHeader, headerVersion, reader)
  return { correlationId, reader }
}

/** Reads the correlation ID of a response frame of any API. */
export function correlationIdOf(frame: Buffer): number {
  return new Reader(frame).int32()
}

/** ApiVersions always uses response header v0, because no version has been negotiated yet. */
function responseHeaderVersion(api: Api<unknown, unknown>, version: number): 0 | 1 {
  return api.key !== API_VERSIONS_KEY && isFlexible(api.response, version) ? 1 : 0
}
