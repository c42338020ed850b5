import { apiByKey } from '../../src/wire/messages/lookup.ts'
import { decodeRequestHeader, decodeResponse, encodeResponse } from '../../src/wire/request.ts'
import { decodeMessage, type Api } from '../../src/wire/schema.ts'

const SIZE_BYTES = 4

/** The header of a request, which is also needed to decode its response. */
export interface Header {
  readonly api: Api<unknown, unknown>
  readonly version: number
  readonly correlationId: number
  readonly clientId: string | null
}

/** Returns the name of a topic, or its ID if that is unknown. */
export type TopicNames = (id: string) => string

/** A request or a response with its body. */
export interface Decoded {
  readonly header: Header
  readonly isResponse: boolean
  /** Null if the frame is malformed, or has a version that is not supported. */
  readonly body: unknown
  readonly sizeBytes: number
  readonly topicNames: TopicNames
}

/** Null if the frame is not a Kafka request. */
export function readHeader(frame: Buffer): Header | null {
  return attempt(() => {
    const { apiKey, apiVersion: version, correlationId, clientId } = decodeRequestHeader(frame)
    const api = apiByKey(apiKey)
    return api === undefined ? null : { api, version, correlationId, clientId }
  })
}

export function readBody({ api, version }: Header, isResponse: boolean, frame: Buffer): unknown {
  if (!isResponse) {
    return attempt(() => decodeMessage(api.request, version, decodeRequestHeader(frame).reader))
  }
  return attempt(() => decodeResponse(api, version, frame).body)
}

/** The frame that a broker sends for this response; null if it cannot be encoded. */
export function responseFrame(
  { api, version, correlationId }: Header,
  body: unknown,
): Buffer | null {
  return attempt(() =>
    Buffer.concat(encodeResponse(api, version, correlationId, body)).subarray(SIZE_BYTES),
  )
}

/** Any bytes can be on the network, and observing them must never fail a run. */
export function attempt<Result>(decode: () => Result): Result | null {
  try {
    return decode()
  } catch {
    return null
  }
}
