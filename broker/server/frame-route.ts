import type { Address } from '../../src/ports/network.ts'
import type { RequestContext } from '../api/request-context.ts'

export interface RequestOrigin {
  readonly listenerName: string
  readonly client: Address
  /** See `RequestContext`. Absent for forwarded requests, which have no connection. */
  readonly whenDisconnected?: RequestContext['whenDisconnected']
  /** A live view of the requests that wait behind this one on its connection. */
  readonly queuedFrames?: readonly Buffer[]
}

/** Frames to send before closing the connection. */
export interface FinalResponse {
  readonly last: readonly Buffer[]
}

/** The response frames, no response, or an instruction to close the connection. */
export type RoutedResponse = readonly Buffer[] | 'none' | 'close'
export type RouteOutcome = RoutedResponse | FinalResponse

/** The destination of a connection's requests: the router or the SASL authenticator. */
export interface FrameRoute {
  /** Throws `WireError`, which closes the connection, or calls `done` exactly once. */
  route(frame: Buffer, origin: RequestOrigin, done: (outcome: RouteOutcome) => void): void
}
