import type { KerberosLogin } from '../base/kerberos-login.ts'

export type ContextRequest = {
  readonly login: KerberosLogin
  /** The context returns this message with integrity protection. */
  readonly message: Buffer
} & (
  | { readonly role: 'initiator'; readonly service: string; readonly host: string }
  | { readonly role: 'acceptor'; readonly token: Buffer }
)

export interface EstablishedContext {
  /** For the peer. An acceptor's is empty unless the initiator asked for mutual authentication. */
  readonly token: Buffer
  readonly wrappedMessage: Buffer
  /** The initiator's principal, with its realm. */
  readonly initiator: string
  /** Empty if krb5.conf has none. */
  readonly defaultRealm: string
}

/** SASL without a security layer protects only one message in each direction (RFC 4752). */
export interface SecurityContext extends EstablishedContext {
  /** Verifies the peer's message, and deletes the context. */
  unwrap(token: Buffer, done: (message: Buffer | Error) => void): void
}

/**
 * The Kerberos mechanism of the system's GSSAPI library (RFC 4121). Each callback is called once,
 * asynchronously. Only a `ConnectionError` is worth retrying.
 */
export interface Gssapi {
  /** Finds out whether an acceptor has the library and its key, without contacting the KDC. */
  checkAcceptor(login: KerberosLogin, done: (problem: Error | null) => void): void
  establish(request: ContextRequest, done: (context: SecurityContext | Error) => void): void
}
