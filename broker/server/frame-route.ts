import type { RequestOrigin } from './router.ts'

/** Frames to send before closing the connection. */
export interface LastWords {
  readonly last: readonly Buffer[]
}

/** The response frames, no response, or an instruction to close the connection. */
export type RoutedAnswer = readonly Buffer[] | 'none' | 'close'
export type RouteOutcome = RoutedAnswer | LastWords

/** The destination of a connection's requests: the router or the SASL authenticator. */
export interface FrameRoute {
  /** Throws `WireError`, which closes the connection, or calls `done` exactly once. */
  route(frame: Buffer, origin: RequestOrigin, done: (outcome: RouteOutcome) => void): void
}
