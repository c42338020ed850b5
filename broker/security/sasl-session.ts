/** The SASL state of one connection, which the SaslHandshake and SaslAuthenticate handlers advance. */
export interface SaslSession {
  readonly mechanism: string
}
