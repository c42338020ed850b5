import { OTHER_IDENTITY, type SaslExchange, type SaslReply } from './sasl-exchange.ts'

const TOKENS = 3
/** Kafka stops counting tokens at this number. */
const MAX_TOKENS = 4

/** PLAIN (RFC 4616): one message with the authorization id, username and password. */
export function plainExchange(users: ReadonlyMap<string, string>): SaslExchange {
  return (token) => {
    const tokens = token.toString('utf8').split('\0', MAX_TOKENS)
    const [identity = '', user = '', password = ''] = tokens
    if (tokens.length !== TOKENS) {
      return refused(`Invalid SASL/PLAIN response: expected ${TOKENS} tokens, got ${tokens.length}`)
    }
    if (user === '') return refused('Authentication failed: username not specified')
    if (password === '') return refused('Authentication failed: password not specified')
    if (users.get(user) !== password) {
      return refused('Authentication failed: Invalid username or password')
    }
    if (identity !== '' && identity !== user) return OTHER_IDENTITY
    return { kind: 'authenticated', token: Buffer.alloc(0), user }
  }
}

function refused(message: string): SaslReply {
  return { kind: 'refused', message }
}
