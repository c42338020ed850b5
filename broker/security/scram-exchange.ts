import { isScramProof, serverSignatureOf, type ScramMechanism } from '../../src/base/scram.ts'
import type { UserScramCredentialRecord } from '../../src/wire/records/metadata.ts'
import { OTHER_IDENTITY, type SaslExchange, type SaslReply } from './sasl-exchange.ts'

const CLIENT_FIRST =
  /^n,(?:a=([^,]*))?,((?:m=[^,]*,)?n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/s
const CLIENT_FINAL = /^(c=[^,]*,r=([^,]+)(?:,.*)?),p=([A-Za-z0-9+/=]+)$/s

export interface ScramExchangeOptions {
  readonly mechanism: ScramMechanism
  /** The user's stored credential for this mechanism, or null. */
  readonly credentialOf: (user: string) => UserScramCredentialRecord | null
  /** The server nonce. It must be unique, printable and free of commas. */
  readonly nonce: string
}

/** SCRAM (RFC 5802) without channel binding: a challenge, then a proof from each side. */
export function scramExchange(options: ScramExchangeOptions): SaslExchange {
  const { mechanism, credentialOf, nonce } = options
  const refused: SaslReply = {
    kind: 'refused',
    message: `Authentication failed during authentication due to invalid credentials with SASL mechanism ${mechanism.name}`,
  }
  let answer: SaslExchange = (token) => {
    const [, identity = '', bare, name = '', clientNonce] =
      CLIENT_FIRST.exec(token.toString('utf8')) ?? []
    if (bare === undefined) return refused
    const user = unescaped(name)
    if (identity !== '' && unescaped(identity) !== user) return OTHER_IDENTITY
    const credential = credentialOf(user)
    if (credential === null) return refused
    const { salt, iterations } = credential
    const wholeNonce = `${clientNonce}${nonce}`
    const first = `r=${wholeNonce},s=${salt.toString('base64')},i=${iterations}`
    answer = (last) => {
      const [, unproven, nonceAgain, proof = ''] = CLIENT_FINAL.exec(last.toString('utf8')) ?? []
      const said = `${bare},${first},${unproven}`
      const isProven =
        nonceAgain === wholeNonce &&
        isScramProof(mechanism, credential, Buffer.from(proof, 'base64'), said)
      if (!isProven) return refused
      const signature = serverSignatureOf(mechanism, credential, said).toString('base64')
      return { kind: 'authenticated', token: Buffer.from(`v=${signature}`), user }
    }
    return { kind: 'more', token: Buffer.from(first) }
  }
  return (token) => answer(token)
}

/** A comma and an equals sign in a name are written as `=2C` and `=3D`. */
function unescaped(name: string): string {
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=')
}
