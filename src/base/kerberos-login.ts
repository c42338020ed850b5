// What brokers and clients share of the GSSAPI mechanism (RFC 4752).
import { ConfigError } from './errors.ts'

/** Where a Kerberos login finds its credentials. An empty path selects the system's default. */
export interface KerberosLogin {
  /** Null accepts the owner of the ticket cache. */
  readonly principal: string | null
  readonly keytab: string | null
  /** A ticket in this cache takes precedence over the keytab. The cache is never written. */
  readonly ticketCache: string | null
  readonly krb5Conf: string
}

type Options = ReadonlyMap<string, string>

export const SERVICE_NAME = 'sasl.kerberos.service.name'
export const NO_GSSAPI = 'Kerberos is not available in a simulation or a browser'

/** The last message of both sides. Kafka uses no security layer, so the buffer size is 0. */
export const NO_SECURITY_LAYER = Buffer.from([1, 0, 0, 0])

/** Whether the peer's last message offers or selects no security layer. */
export function allowsNoSecurityLayer(message: Buffer): boolean {
  return message.length >= NO_SECURITY_LAYER.length && (message.readUInt8(0) & 1) === 1
}

/** Reads the options of Krb5LoginModule. Throws `ConfigError`. */
export function kerberosLoginOf(setting: string, options: Options): KerberosLogin {
  const pathIf = (flag: string, option: string): string | null =>
    options.get(flag)?.toLowerCase() === 'true' ? (options.get(option) ?? '') : null
  const principal = options.get('principal') || null
  const keytab = pathIf('useKeyTab', 'keyTab')
  const ticketCache = pathIf('useTicketCache', 'ticketCache')
  if (keytab === null && ticketCache === null) {
    throw new ConfigError(`${setting} must have the option useKeyTab=true or useTicketCache=true`)
  }
  if (ticketCache === null && principal === null) {
    throw new ConfigError(`${setting} must have the option principal="..." to use a keytab`)
  }
  return { principal, keytab, ticketCache, krb5Conf: options.get('krb5Conf') ?? '' }
}

/** Either the config or the JAAS option `serviceName` gives it. Throws `ConfigError`. */
export function serviceNameOf(
  setting: string,
  configured: string | null,
  options: Options,
): string {
  const name = options.get('serviceName') ?? configured
  if (name === null) {
    throw new ConfigError(
      `GSSAPI needs ${setting} or the JAAS option serviceName. ` +
        "Set it to the first part of the brokers' principal, such as kafka",
    )
  }
  if (configured === null || configured === name) return name
  throw new ConfigError(
    `${setting} is "${configured}", but the JAAS option serviceName is "${name}"`,
  )
}
