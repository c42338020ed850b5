/** The server's reply to a client token. */
export type SaslReply =
  | { readonly kind: 'more'; readonly token: Buffer }
  /** OAUTHBEARER sends its error as a challenge, which the client acknowledges (RFC 7628). */
  | {
      readonly kind: 'rejected'
      readonly token: Buffer
      readonly reason: string
      readonly isExpired?: boolean
    }
  | {
      readonly kind: 'authenticated'
      /** Null if the mechanism ends with the client's token. */
      readonly token: Buffer | null
      readonly user: string
      /** The wall time at which the credential expires. */
      readonly expiresAtMs?: number
      /** The SCRAM nonce had a prefix, which only releases before 4.0 accept. */
      readonly hasPrefixedNonce?: boolean
    }
  /** `message` is Kafka's error message. If it is null, the client gets a generic one. */
  | {
      readonly kind: 'failed'
      readonly message: string | null
      /** For the event and the log, if the client is not told the cause. */
      readonly cause?: string
    }

/** One authentication attempt. It is called with each client token in turn. */
export type SaslExchange = (token: Buffer, done: (reply: SaslReply) => void) => void

/** An exchange that replies immediately. */
export type SaslStep = (token: Buffer) => SaslReply

export const INVALID_CREDENTIALS: SaslReply = { kind: 'failed', message: null }

export const AUTHORIZATION_ID_MISMATCH: SaslReply = {
  kind: 'failed',
  message:
    'Authentication failed: Client requested an authorization id that is different from username',
}
