/** The server's reply to a client token. A failure carries Kafka's error message. */
export type SaslReply =
  | { readonly kind: 'more'; readonly token: Buffer }
  | { readonly kind: 'authenticated'; readonly token: Buffer; readonly user: string }
  | { readonly kind: 'failed'; readonly message: string }

/** One authentication attempt. It is called with each client token in turn. */
export type SaslExchange = (token: Buffer) => SaslReply

export const AUTHORIZATION_ID_MISMATCH: SaslReply = {
  kind: 'failed',
  message:
    'Authentication failed: Client requested an authorization id that is different from username',
}
