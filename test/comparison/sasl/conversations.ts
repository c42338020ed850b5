import { errorName } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { CLOSED, SaslClient, scramProof } from '../../support/client/sasl-client.ts'

/** The same users are configured for PLAIN and SCRAM. */
export const USERS = { alice: 'secret', bob: 'other' }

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
  | { readonly handshake: string; readonly version?: number }
  | { readonly token: string; readonly version?: number }
  | { readonly bareToken: string }
  | ScramStep

const PLAIN: Step = { handshake: 'PLAIN' }
const OLD_PLAIN: Step = { handshake: 'PLAIN', version: 0 }
const RIGHT: Step = { token: '\0alice\0secret' }
const SHA_256 = 'SCRAM-SHA-256'
const SHA_512 = 'SCRAM-SHA-512'

/**
 * Each runs on a new connection. A final `metadata` step shows whether the client is authenticated.
 */
export const CONVERSATIONS: Readonly<Record<string, readonly Step[]>> = {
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
}

/** The responses of each conversation. */
export type Transcript = Record<string, readonly string[]>

/** Returns the broker's response to each step, without random values. */
export async function hold(steps: readonly Step[], port: number): Promise<readonly string[]> {
  const client = new SaslClient(port)
  const answers: string[] = []
  for (const step of steps) answers.push(...(await take(client, step)))
  client.close()
  return answers
}

async function take(client: SaslClient, step: Step): Promise<readonly string[]> {
  if (step === 'metadata') {
    const answer = await client.ask(metadataApi, 9, { topics: [] })
    return [answer === CLOSED ? CLOSED : `brokers: ${answer.brokers.length}`]
  }
  if (step === 'api versions') {
    const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
    const answer = await client.ask(apiVersionsApi, 3, software)
    return [answer === CLOSED ? CLOSED : errorName(answer.errorCode)]
  }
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
  return [challenge, String(proven.authBytes) === answer ? 'proof' : 'no proof']
}

type Authenticated = Exclude<Awaited<ReturnType<SaslClient['authenticate']>>, typeof CLOSED>

function said(answer: Authenticated | typeof CLOSED): string {
  if (answer === CLOSED) return CLOSED
  const { errorCode, errorMessage, authBytes, sessionLifetimeMs } = answer
  const name = errorName(errorCode)
  return `${name}: ${JSON.stringify(errorMessage)}, ${authBytes.length} bytes, for ${sessionLifetimeMs} ms`
}
