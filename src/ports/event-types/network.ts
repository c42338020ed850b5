type Connection = { client: string; listener: string }
type Login = Connection & { mechanism: string; user: string }
type Request = {
  api: string
  version: number
  clientId: string | null
  client: string
  topics?: readonly string[]
  group?: string
  transactionalId?: string
}

export interface NetworkEvents {
  /**
   * The broker closed a connection from `client` (host:port) because of a failed TLS handshake, a
   * certificate that no mapping rule matches, or an invalid request. `isSecurity` marks a failed
   * TLS handshake or the wrong security protocol. The other optional fields identify
   * a request whose API or version is not supported, and `hint` names a release that serves it.
   */
  'connection.refused': Connection & {
    reason: string
    isSecurity?: boolean
    api?: string
    version?: number
    clientId?: string | null
    principal?: string
    hint?: string
  }
  /** A client completed SASL authentication; `sessionLifetimeMs` is 0 if there is no limit. */
  'connection.authenticated': Login & { sessionLifetimeMs: number }
  /** A client renewed its SASL session on the same connection (KIP-368). */
  'connection.reauthenticated': Login & { sessionLifetimeMs: number }
  /** The broker closed a connection that sent a request after its SASL session had expired. */
  'connection.session-expired': Login
  /** A client failed SASL authentication or re-authentication. `isExpired` marks an expired token. */
  'authentication.failed': Connection & { mechanism: string; reason: string; isExpired?: boolean }
  /** The key set for OAUTHBEARER could not be loaded. The previous keys, if any, stay in use. */
  'authentication.jwks-failed': { listener: string; reason: string }
  /** At start-up, a listener ignores a security setting or has a token check disabled. */
  'authentication.config-warning': { listener: string; setting: string; reason: string }
  /** A response was discarded because its connection had closed. */
  'connection.answer-dropped': { listener: string }
  /** A request arrived; `client` is its client ID. */
  'request.received': { api: string; version: number; client: string }
  /**
   * A request finished while `kafka.request.logger` was enabled; `internal` marks requests from
   * other nodes, and `topics` lists at most ten.
   */
  'request.completed': Request & { errors: readonly string[]; internal: boolean }
  /**
   * A client's request failed with an error that is not routine; `error` is null for a failed
   * Produce request with acks=0.
   */
  'request.rejected': Request & { error: string | null; reason: string }
  /** A response could not be encoded, so the connection was closed. */
  'response.failed': { api: string; version: number; reason: string }
  /** A client requested metadata for an unknown topic from a broker of a fixture. */
  'client.absent-topic': { clientId: string; topic: string; allowsCreation: boolean }
  /** The automatic creation of a topic failed. */
  'topic.creation-refused': { topic: string; reason: string; liveBrokers: number }
  /** The client with the ID `client` pushed metrics (KIP-714). */
  'telemetry.received': { client: string; clientInstanceId: string; bytes: number }
}
