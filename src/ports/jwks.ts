/** The result of checking a token's signature. A `problem` never quotes the token. */
export type SignatureCheck =
  | { readonly payload: string }
  | { readonly problem: string; readonly isKeyUnknown: boolean }

/** A JSON Web Key Set (RFC 7517). */
export interface KeySet {
  /** Checks only the signature of a compact JWS. The caller validates the claims. */
  verify(token: string, done: (result: SignatureCheck) => void): void
}

/**
 * The source of an OAuth provider's public keys. Its callbacks, and those of its key sets, may run
 * after the node has stopped, so the caller must continue on the node's clock.
 */
export interface JwksEndpoint {
  load(done: (result: KeySet | Error) => void): void
}
