import type { KeyPair } from '../../../fixture/security/certificates.ts'
import { TokenIssuer } from '../../support/client/oauth-tokens.ts'
import { USERS, type SecuredBroker } from './secured-broker.ts'

const PASSWORD_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
type PasswordMechanism = (typeof PASSWORD_MECHANISMS)[number]

/** One attempt to connect and fetch metadata. */
export interface Login {
  readonly isValid: boolean
  readonly port: number
  readonly tls?: { readonly ca: string } & Partial<KeyPair>
  readonly sasl?:
    | {
        readonly mechanism: PasswordMechanism
        readonly username: string
        readonly password: string
      }
    | { readonly mechanism: 'OAUTHBEARER'; readonly token: string }
}

export type Logins = Readonly<Record<string, Login>>
/** For each login, `ok` or the client's error. */
export type Outcomes = Readonly<Record<string, string>>

export function loginsFor({ ports, certificates, issuer }: SecuredBroker): Logins {
  const { ca } = certificates
  const client = certificates.clients.get('client')
  const user = (mechanism: PasswordMechanism, password = USERS.alice) => ({
    sasl: { mechanism, username: 'alice', password },
  })
  const bearer = (token: string) => ({ sasl: { mechanism: 'OAUTHBEARER', token } as const })
  const valid = (port: number) => ({ isValid: true, port })
  const invalid = (port: number) => ({ isValid: false, port })
  const passwords = PASSWORD_MECHANISMS.flatMap((name) => [
    [name, { ...valid(ports.passwords), ...user(name) }],
    [`${name} with a wrong password`, { ...invalid(ports.passwords), ...user(name, 'wrong') }],
  ])
  return {
    ...(Object.fromEntries(passwords) as Logins),
    OAUTHBEARER: { ...valid(ports.signed), ...bearer(issuer.sign()) },
    'OAUTHBEARER with a wrong key': {
      ...invalid(ports.signed),
      ...bearer(new TokenIssuer().sign()),
    },
    'a disabled mechanism': { ...invalid(ports.signed), ...user('PLAIN') },
    'PLAIN over TLS': { ...valid(ports.encrypted), ...user('PLAIN'), tls: { ca } },
    'mutual TLS': { ...valid(ports.mutual), tls: { ca, ...client } },
    'mutual TLS without a certificate': { ...invalid(ports.mutual), tls: { ca } },
    'mutual TLS without a mapping rule': { ...invalid(ports.unmapped), tls: { ca, ...client } },
  }
}

/** Removes addresses and durations. The text of a TLS failure depends on the library and timing. */
export function normalize(logins: Logins, outcomes: Outcomes): Outcomes {
  return Object.fromEntries(
    Object.entries(outcomes).map(([name, text]) => {
      if (text !== 'ok' && logins[name]?.sasl === undefined) return [name, 'rejected']
      const general = text
        .replaceAll(/127\.0\.0\.1:\d+/g, 'BROKER')
        .replaceAll(/ \(after .*\)/g, '')
      return [name, general]
    }),
  )
}
