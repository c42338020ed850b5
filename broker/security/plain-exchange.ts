import { AUTHORIZATION_ID_MISMATCH, type SaslReply, type SaslStep } from './sasl-exchange.ts'

const TOKENS = 3
/** Kafka stops counting tokens at this number. */
const MAX_TOKENS = 4

/** PLAIN (RFC 4616): one message with the authorization id, username and password. */
export function plainExchange(users: ReadonlyMap<string, string>): SaslStep {
  return (token) => {
    const tokens = token.toString('utf8').split('\0', MAX_TOKENS)
    const [identity = '', user = '', password = ''] = tokens
    if (tokens.length !== TOKENS) {
      return failure(`Invalid SASL/PLAIN response: expected ${TOKENS} tokens, got ${tokens.length}`)
    }
    if (user === '') return failure('Authentication failed: username not specified')
    if (password === '') return failure('Authentication failed: password not specified')
    if (!equalsInConstantTime(password, users.get(user) ?? '')) {
      return failure('Authentication failed: Invalid username or password')
    }
    if (identity !== '' && identity !== user) return AUTHORIZATION_ID_MISMATCH
    return { kind: 'authenticated', token: Buffer.alloc(0), user }
  }
}

/** The time depends only on the length of `given`, so it reveals nothing about `secret`. */
function equalsInConstantTime(given: string, secret: string): boolean {
  const padded = `${secret}\0`
  let difference = given.length ^ secret.length
  for (let index = 0; index < given.length; index += 1) {
    difference |= given.charCodeAt(index) ^ padded.charCodeAt(index % padded.length)
  }
  return difference === 0
}

function failure(message: string): SaslReply {
  return { kind: 'failed', message }
}
