type Properties = Readonly<Record<string, string>>

type Claims = Readonly<Record<string, unknown>>

/** A JWT that authenticates a token request (RFC 7523). Its files are read for each request. */
export type Assertion =
  | { readonly kind: 'file'; readonly path: string }
  | {
      readonly kind: 'signed'
      readonly algorithm: string
      readonly keyFile: string
      readonly passphrase: string | null
      /** A JSON file with a `header` and a `payload`. */
      readonly templateFile: string | null
      /** The template overrides these claims. */
      readonly defaults: Claims
      /** These claims override the template. */
      readonly claims: Claims
    }

/** A request for an OAuth access token. A `file:` URL is read, and the other fields are unused. */
export interface TokenRequest {
  readonly url: string
  /** The value of the Authorization header. */
  readonly authorization?: string
  /** Is added to the form as `parameter`. */
  readonly assertion?: Assertion & { readonly parameter: string }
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
