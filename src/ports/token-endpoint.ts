type Properties = Readonly<Record<string, string>>

/** A request for an OAuth access token. A `file:` URL is read, and the other fields are unused. */
export interface TokenRequest {
  readonly url: string
  /** The value of the Authorization header. */
  readonly authorization: string
  /** The URL-encoded form to post. */
  readonly form: string
  /** Kafka's `ssl.*` properties for an `https:` URL. */
  readonly tls: Properties
  readonly timeoutMs: number
}

export interface TokenResponse {
  /** The HTTP status, or 200 for a file. Redirects are not followed. */
  readonly status: number
  readonly body: string
}

/** A client's access to `sasl.oauthbearer.token.endpoint.url`. */
export interface TokenEndpoint {
  /** Calls `done` once, asynchronously. Only a `ConnectionError` is worth retrying. */
  request(request: TokenRequest, done: (result: TokenResponse | Error) => void): void
}
