import { vi } from 'vitest'
import { errorName } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { CLOSED, SaslClient, scramProof } from '../../support/client/sasl-client.ts'
import {
  bearerMessage,
  TokenIssuer,
  unsecuredToken,
  type Claims,
} from '../../support/client/oauth-tokens.ts'
import { USERS, type ListenerName, type SecuredBroker } from './secured-broker.ts'

interface ScramStep {
  readonly scram: string
  readonly user?: string
  readonly password?: string
  /** The GS2 header. Defaults to `n,,`. */
  readonly head?: string
  readonly nonce?: string
  readonly binding?: string
}

type Step =
  | 'metadata'
  | 'api versions'
  | 'large metadata'
  | 'metadata until closed'
  | { readonly sizeOnly: number }
  | { readonly handshake: string; readonly version?: number }
  | { readonly token: string; readonly version?: number }
  | { readonly bareToken: string }
  | ScramStep

const PLAIN: Step = { handshake: 'PLAIN' }
const OLD_PLAIN: Step = { handshake: 'PLAIN', version: 0 }
const RIGHT: Step = { token: '\0alice\0secret' }
const SHA_256 = 'SCRAM-SHA-256'
const SHA_512 = 'SCRAM-SHA-512'

const OAUTH: Step = { handshake: 'OAUTHBEARER' }
/** The client's acknowledgement of an OAUTHBEARER error. */
const ACK: Step = { token: '\x01' }

/** Each runs on a new connection. A final `metadata` step shows whether the client is authenticated. */
type Conversations = Readonly<Record<string, readonly Step[]>>

const PASSWORDS: Conversations = {
  'nothing but a request': ['metadata'],
  'ApiVersions, then a request': ['api versions', 'metadata'],
  'ApiVersions twice': ['api versions', 'api versions', 'metadata'],
  'a mechanism that is not there': [{ handshake: 'GSSAPI' }, PLAIN],
  'a token before the handshake': [RIGHT],
  'two handshakes': [PLAIN, PLAIN, 'metadata'],
  'a request in place of a token': [PLAIN, 'metadata', 'metadata'],
  'ApiVersions in place of a token': [PLAIN, 'api versions', 'metadata'],
  'a user, who shakes hands again': [PLAIN, RIGHT, 'metadata', PLAIN, 'metadata'],
  'a user, who authenticates again': [PLAIN, { ...RIGHT, version: 1 }, RIGHT, 'metadata'],
  'a user who acts as oneself': [PLAIN, { token: 'alice\0alice\0secret' }, 'metadata'],
  'a user who acts as another': [PLAIN, { token: 'bob\0alice\0secret' }, 'metadata'],
  'a wrong password': [PLAIN, { token: '\0alice\0wrong' }, 'metadata'],
  'an unknown user': [PLAIN, { token: '\0eve\0wrong' }],
  'no user': [PLAIN, { token: '\0\0wrong' }],
  'no password': [PLAIN, { token: '\0alice\0' }],
  'two parts': [PLAIN, { token: 'alice\0secret' }],
  'four parts': [PLAIN, { token: '\0alice\0secret\0x' }],
  'six parts': [PLAIN, { token: '\0alice\0secret\0x\0y\0z' }],
  'an empty token': [PLAIN, { token: '' }],
  'an old client': [OLD_PLAIN, { bareToken: '\0alice\0secret' }, 'metadata'],
  'an old client with a wrong password': [OLD_PLAIN, { bareToken: '\0alice\0wrong' }],
  'a new token of an old client': [OLD_PLAIN, RIGHT],
  'SCRAM-SHA-256': [{ scram: SHA_256 }, 'metadata'],
  'SCRAM-SHA-512': [{ scram: SHA_512 }, 'metadata'],
  'SCRAM-SHA-256 with a wrong password': [{ scram: SHA_256, password: 'wrong' }, 'metadata'],
  'SCRAM-SHA-512 with a wrong password': [{ scram: SHA_512, password: 'wrong' }, 'metadata'],
  'SCRAM of an unknown user': [{ scram: SHA_256, user: 'eve' }, 'metadata'],
  'SCRAM with another nonce': [{ scram: SHA_256, nonce: 'other' }],
  'SCRAM with another channel binding': [{ scram: SHA_256, binding: 'eSws' }, 'metadata'],
  'SCRAM of a client that could bind': [{ scram: SHA_256, head: 'y,,', binding: 'eSws' }],
  'SCRAM as another': [{ scram: SHA_256, head: 'n,a=eve,' }],
  'SCRAM as oneself': [{ scram: SHA_256, head: 'n,a=alice,' }, 'metadata'],
  'SCRAM with junk': [{ handshake: SHA_256 }, { token: 'junk' }],
  'a token above the size limit': [PLAIN, { token: `\0alice\0${'x'.repeat(600_000)}` }],
  'only the size of a request above the limit': [{ sizeOnly: 600_000 }],
}

const bearer = (token: string, header?: string, extensions?: string): Step => ({
  token: bearerMessage(token, header, extensions),
})
/** The acknowledgement fails the exchange if the token was rejected, and is illegal otherwise. */
const attempt = (token: string): Step[] => [OAUTH, bearer(token), ACK, 'metadata']

function sessions(issuer: TokenIssuer): Conversations {
  const token = unsecuredToken()
  const valid = bearer(token)
  const expired = bearer(unsecuredToken({ exp: -5 }))
  return {
    're-authentication': [PLAIN, RIGHT, 'metadata', PLAIN, RIGHT, 'metadata'],
    're-authentication as another user': [
      PLAIN,
      RIGHT,
      PLAIN,
      { token: '\0bob\0other' },
      'metadata',
    ],
    're-authentication with a wrong password': [
      PLAIN,
      RIGHT,
      PLAIN,
      { token: '\0alice\0x' },
      'metadata',
    ],
    're-authentication with another mechanism': [PLAIN, RIGHT, OAUTH, valid, 'metadata'],
    're-authentication with a disabled mechanism': [
      PLAIN,
      RIGHT,
      { handshake: 'GSSAPI' },
      'metadata',
    ],
    're-authentication by an old client': [
      PLAIN,
      RIGHT,
      OLD_PLAIN,
      { bareToken: '\0alice\0secret' },
      'metadata',
    ],
    'a request during re-authentication': [PLAIN, RIGHT, PLAIN, 'metadata', 'metadata'],
    'a token without a new handshake': [PLAIN, RIGHT, RIGHT, 'metadata'],
    'SCRAM re-authentication': [{ scram: SHA_256 }, { scram: SHA_256 }, 'metadata'],
    'SCRAM re-authentication with a wrong password': [
      { scram: SHA_256 },
      { scram: SHA_256, password: 'x' },
    ],
    'an expired session': [{ scram: SHA_512 }, 'metadata until closed'],
    "a token above the listener's size limit": [PLAIN, { token: 'x'.repeat(1000) }],
    'a token above the size limit in re-authentication': [
      PLAIN,
      RIGHT,
      PLAIN,
      { token: 'x'.repeat(1000) },
    ],
    'a large request after authentication': [PLAIN, RIGHT, 'large metadata'],
    'an unsecured token': attempt(token),
    'a token that expires before the session limit': attempt(unsecuredToken({ exp: 600 })),
    'a new token': [OAUTH, valid, OAUTH, valid, 'metadata'],
    'a new token of another user': [OAUTH, valid, OAUTH, bearer(unsecuredToken({ sub: 'bob' }))],
    'an expired token': [OAUTH, expired, ACK, 'metadata'],
    'an expired token, then a request': [OAUTH, expired, 'metadata', 'metadata'],
    'an expired token, then a valid one': [OAUTH, expired, valid, 'metadata'],
    'no expiry': attempt(unsecuredToken({ exp: undefined })),
    'an expiry that is a string': attempt(unsecuredToken({ exp: '9999999999' })),
    'no subject': attempt(unsecuredToken({ sub: undefined })),
    'a blank subject': attempt(unsecuredToken({ sub: ' ' })),
    'a numeric subject': attempt(unsecuredToken({ sub: 7 })),
    'no issue time': attempt(unsecuredToken({ iat: undefined })),
    'an issue time in the future': attempt(unsecuredToken({ iat: 600 })),
    'a numeric scope': attempt(unsecuredToken({ scope: 7 })),
    'a signed token': attempt(issuer.sign()),
    'a signature on an unsecured token': attempt(`${token}abcd`),
    'not a JWT': attempt('junk'),
    'claims that are not JSON': attempt(token.replace(/\.[^.]+/, '.anVuaw')),
    'an acknowledgement without an error': [OAUTH, ACK],
    'no auth key': [OAUTH, { token: 'n,,\x01host=a\x01\x01' }],
    'a lowercase scheme': [OAUTH, { token: bearerMessage(token).replace('Bearer', 'bearer') }],
    extensions: [OAUTH, bearer(token, 'n,,', '\x01traceId=a b\x01cluster=c=d'), 'metadata'],
    'an invalid extension': [OAUTH, bearer(token, 'n,,', '\x01trace_id=1')],
    "the token's authorization id": [OAUTH, bearer(token, 'n,a=alice,'), 'metadata'],
    'another authorization id': [OAUTH, bearer(token, 'n,a=bob,'), 'metadata'],
    'channel binding': [OAUTH, bearer(token, 'y,,')],
  }
}

function unsecured(): Conversations {
  const withRoles = (claims: Claims): Step[] =>
    attempt(unsecuredToken({ name: 'carol', roles: ['read', 'write'], ...claims }))
  return {
    'the required scopes': withRoles({}),
    'a missing scope': withRoles({ roles: ['read'] }),
    'scopes in one string': withRoles({ roles: 'read write' }),
    'no principal claim': withRoles({ name: undefined }),
    'an issue time within the clock skew': withRoles({ iat: 30 }),
    'an expiry within the clock skew': withRoles({ exp: -5 }),
    'an expiry beyond the clock skew': withRoles({ exp: -90 }),
  }
}

function signed(issuer: TokenIssuer): Conversations {
  const claims: Record<string, Claims> = {
    'a valid token': {},
    'an expired token': { exp: -90 },
    'an expiry within the clock skew': { exp: -5 },
    'no expiry': { exp: undefined },
    'no issue time': { iat: undefined },
    'an issue time in the future': { iat: 600 },
    'an issue time after the expiry': { iat: 7200 },
    'not valid yet': { nbf: 600 },
    'valid within the clock skew': { nbf: 10 },
    'no subject': { sub: undefined },
    'another audience': { aud: 'web' },
    'several audiences': { aud: ['web', 'other'] },
    'no audience': { aud: undefined },
    'another issuer': { iss: 'https://other.test' },
    'no issuer': { iss: undefined },
    scopes: { scope: ['read', 'write'] },
    'a repeated scope': { scope: ['read', 'read'] },
    'a blank scope': { scope: '' },
  }
  return {
    ...Object.fromEntries(
      Object.entries(claims).map(([name, each]) => [name, attempt(issuer.sign(each))]),
    ),
    'a wrong key': attempt(new TokenIssuer().sign()),
    'an unknown key': attempt(new TokenIssuer('key-2').sign()),
    'an unsecured token': attempt(
      issuer.sign().replace(/^[^.]+(\.[^.]+\.).*/, 'eyJhbGciOiJub25lIn0$1'),
    ),
    'not a JWT': attempt('junk'),
  }
}

function unchecked(issuer: TokenIssuer): Conversations {
  return {
    'no audience': attempt(issuer.sign({ name: 'carol', aud: undefined })),
    'an audience': attempt(issuer.sign({ name: 'carol' })),
    'another issuer': attempt(issuer.sign({ name: 'carol', iss: 'https://other.invalid' })),
    'no principal claim': attempt(issuer.sign({ aud: undefined })),
  }
}

/** The responses of each conversation, by listener. */
type Transcript = Record<string, Record<string, readonly string[]>>

export async function holdAll({ ports, issuer }: SecuredBroker): Promise<Transcript> {
  const listeners = {
    passwords: () => PASSWORDS,
    sessions,
    unsecured,
    signed,
    unchecked,
  }
  const transcript: Transcript = {}
  for (const [listener, create] of Object.entries(listeners)) {
    const held = Object.entries(create(issuer)).map(async ([name, steps]) => [
      name,
      await hold(steps, ports[listener as ListenerName]),
    ])
    transcript[listener] = Object.fromEntries(await Promise.all(held))
  }
  // This one runs alone, because it must finish within a second.
  const twice: Step[] = [PLAIN, RIGHT, PLAIN, RIGHT, PLAIN, 'metadata']
  transcript['sessions']!['re-authentication twice in a second'] = await hold(twice, ports.sessions)
  return transcript
}

/** Returns the broker's response to each step, without random values. */
async function hold(steps: readonly Step[], port: number): Promise<readonly string[]> {
  const client = new SaslClient(port)
  const answers: string[] = []
  for (const step of steps) answers.push(...(await take(client, step)))
  client.close()
  return answers
}

async function take(client: SaslClient, step: Step): Promise<readonly string[]> {
  if (step === 'metadata until closed') {
    await vi.waitUntil(async () => (await take(client, 'metadata'))[0] === CLOSED, 10_000)
    return [CLOSED]
  }
  if (step === 'metadata' || step === 'large metadata') {
    const topics = Array.from({ length: step === 'metadata' ? 0 : 10 }, () => ({
      name: 'x'.repeat(200),
    }))
    const answer = await client.ask(metadataApi, 9, { topics, allowAutoTopicCreation: false })
    return [answer === CLOSED ? CLOSED : `brokers: ${answer.brokers.length}`]
  }
  if (step === 'api versions') {
    const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
    const answer = await client.ask(apiVersionsApi, 3, software)
    return [answer === CLOSED ? CLOSED : errorName(answer.errorCode)]
  }
  if ('sizeOnly' in step) return [String(await client.sendSize(step.sizeOnly))]
  if ('bareToken' in step) {
    const answer = await client.sendBareToken(step.bareToken)
    return [answer === CLOSED ? CLOSED : `token of ${answer.length} bytes`]
  }
  if ('handshake' in step) {
    const answer = await client.shakeHands(step.handshake, step.version)
    if (answer === CLOSED) return [CLOSED]
    // Kafka lists the mechanisms in hash order.
    return [[errorName(answer.errorCode), ...answer.mechanisms.toSorted()].join(' ')]
  }
  if ('token' in step) return [said(await client.authenticate(step.token, step.version))]
  return await logInByScram(client, step)
}

async function logInByScram(client: SaslClient, step: ScramStep): Promise<readonly string[]> {
  const { scram, user = 'alice', password = USERS.alice, head = 'n,,' } = step
  await client.shakeHands(scram)
  const bare = `n=${user},r=clientnonce`
  const first = await client.authenticate(`${head}${bare}`)
  if (first === CLOSED || first.errorCode !== 0) return [said(first)]
  const serverFirst = String(first.authBytes)
  const binding = step.binding ?? Buffer.from(head).toString('base64')
  const given = { nonce: step.nonce, binding }
  const { last, answer } = scramProof(scram, password, bare, serverFirst, given)
  const proven = await client.authenticate(last)
  const challenge = serverFirst.replace(/^r=clientnonce[^,]+,s=[^,]+/, 'r=NONCE,s=SALT')
  if (proven === CLOSED || proven.errorCode !== 0) return [challenge, said(proven)]
  return [
    challenge,
    String(proven.authBytes) === answer ? `proof, for ${proven.sessionLifetimeMs} ms` : 'no proof',
  ]
}

type Authenticated = Exclude<Awaited<ReturnType<SaslClient['authenticate']>>, typeof CLOSED>

function said(answer: Authenticated | typeof CLOSED): string {
  if (answer === CLOSED) return CLOSED
  const { errorCode, errorMessage, authBytes, sessionLifetimeMs } = answer
  const name = errorName(errorCode)
  // A lifetime that comes from a token depends on when the request arrives.
  const minutes = Math.round(sessionLifetimeMs / 60_000)
  const lifetime = minutes === 0 ? `${sessionLifetimeMs} ms` : `${minutes} min`
  return `${name}: ${JSON.stringify(errorMessage)}, ${String(authBytes) || '0 bytes'}, for ${lifetime}`
}
