import { describe, expect, it } from 'vitest'
import { createClient, type Client, type Properties } from '../../../../../src/client/index.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../../../src/wire/messages/03-metadata.ts'
import { saslHandshakeApi } from '../../../../../src/wire/messages/17-sasl-handshake.ts'
import {
  saslAuthenticateApi,
  type SaslAuthenticateResponse,
} from '../../../../../src/wire/messages/36-sasl-authenticate.ts'
import { saslProperties } from '../../../../support/client/sasl-properties.ts'
import { ScriptedCluster } from '../../../../support/client/scripted-cluster.ts'
import { settle, settleFor } from '../../../../support/sim/sim-promise.ts'

const ALICE = 'username=alice password=hunter2'
const PLAIN = saslProperties('PLAIN', ALICE)
const T0 = { topic: 't', partition: 0 }

function setUp(
  properties: Properties,
  respond: (message: string) => Partial<SaslAuthenticateResponse> = () => ({}),
) {
  const scripted = new ScriptedCluster({ brokers: 1 })
  scripted.createTopic('t', 1)
  const { world } = scripted
  const broker = scripted.broker(1)
  broker.on(saslHandshakeApi, (_request, reply) => reply({}))
  broker.on(saslAuthenticateApi, ({ body }, reply) => reply(respond(body.authBytes.toString())))
  world.runFor(1)
  const { ports } = scripted.clientNode
  const client = createClient({ bootstrapServers: scripted.bootstrap, ports, properties })
  const messages = () =>
    broker.requests(saslAuthenticateApi).map(({ body }) => body.authBytes.toString())
  return { world, broker, client, messages }
}

describe('SASL', () => {
  it('authenticates before any other request, with the client ID', async () => {
    const { world, broker, client, messages } = setUp({ ...PLAIN, 'client.id': 'me' })
    await settle(world, client.admin().listTopics())
    expect(broker.seen.map(({ api, clientId }) => `${api} ${clientId}`)).toEqual([
      'ApiVersions me',
      'SaslHandshake me',
      'SaslAuthenticate me',
      'ApiVersions me',
      'Metadata me',
    ])
    expect(messages()).toEqual(['\0alice\0hunter2'])
  })

  it('re-authenticates on the same connection, with a new token before the old one expires', async () => {
    const options = 'unsecuredLoginStringClaim_sub=a unsecuredLoginLifetimeSeconds=10'
    const login = saslProperties('OAUTHBEARER', options)
    const { world, broker, client, messages } = setUp(login, () => ({ sessionLifetimeMs: 10_000 }))
    const admin = client.admin()
    const counts: number[] = []
    for (const waitMs of [0, 8000, 1000, 1000, 60_000]) {
      await settleFor(world, waitMs)
      await settle(world, admin.listTopics())
      counts.push(new Set(messages()).size)
    }
    expect(counts).toEqual([1, 1, 2, 2, 3])
    expect(messages()).toHaveLength(3)
    expect(broker.connectionCount).toBe(1)
  })

  const poll = (consumer: { poll: (ms: number) => Promise<unknown> }) => consumer.poll(60_000)
  it.each<[string, (client: Client) => Promise<unknown>]>([
    ['an admin call', (client) => client.admin().listTopics()],
    ['a call to partition leaders', (client) => client.admin().deleteRecords(T0, 0)],
    ['send', (client) => client.producer().send({ topic: 't', value: 'v' })],
    [
      'initTransactions',
      (client) => client.producer({ 'transactional.id': 'x' }).initTransactions(),
    ],
    ['endOffsets', (client) => client.consumer().endOffsets([T0])],
    [
      'poll with assigned partitions',
      (client) => {
        const consumer = client.consumer()
        consumer.assign([T0])
        return poll(consumer)
      },
    ],
    ...['classic', 'consumer', 'share'].map(
      (protocol): [string, (client: Client) => Promise<unknown>] => [
        `poll in a ${protocol} group`,
        (client) => {
          const consumer =
            protocol === 'share'
              ? client.shareConsumer({ 'group.id': 'g' })
              : client.consumer({ 'group.id': 'g', 'group.protocol': protocol })
          consumer.subscribe(['t'])
          return poll(consumer)
        },
      ],
    ),
  ])("fails %s at once with the broker's error", async (_, operation) => {
    const rejection = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage: 'wrong' }
    const { world, broker, client } = setUp(PLAIN, () => rejection)
    await expect(settle(world, operation(client), 1000)).rejects.toMatchObject({
      code: 'SASL_AUTHENTICATION_FAILED',
      message: 'wrong',
    })
    expect(broker.requests(metadataApi)).toEqual([])
  })

  it('returns the same error during the reconnect backoff, and recovers afterwards', async () => {
    let errorCode: number = ErrorCode.SASL_AUTHENTICATION_FAILED
    const { world, broker, client } = setUp(PLAIN, () => ({ errorCode }))
    const admin = client.admin()
    for (let call = 0; call < 2; call += 1) {
      await expect(settle(world, admin.listTopics())).rejects.toMatchObject({ errorCode })
    }
    expect(broker.connectionCount).toBe(1)
    errorCode = ErrorCode.NONE
    await settleFor(world, 1000)
    expect(await settle(world, admin.listTopics())).toHaveLength(1)
  })

  it.each([
    ['r=NONCEx,s=c2FsdA==,i=4096', 'Invalid SCRAM server signature'],
    ['r=other,s=c2FsdA==,i=4096', 'Invalid SCRAM server nonce'],
    ['r=NONCEx,s=c2FsdA==,i=1', 'requested 1 SCRAM iterations'],
    ['r=NONCEx,s=c2FsdA==,i=2000000000', 'expected 4096 to 1000000'],
    ['', 'Invalid SCRAM server first message'],
  ])('rejects a SCRAM server without the credential that sends "%s"', async (first, message) => {
    const { world, broker, client } = setUp(saslProperties('SCRAM-SHA-256', ALICE), (text) => {
      const nonce = /^n,,n=alice,r=(.*)/.exec(text)?.[1]
      return {
        authBytes: Buffer.from(nonce === undefined ? 'v=AAAA' : first.replace('NONCE', nonce)),
      }
    })
    await expect(settle(world, client.admin().listTopics())).rejects.toThrow(message)
    expect(broker.requests(metadataApi)).toEqual([])
  })

  it('suggests SASL when a broker keeps closing the connection after ApiVersions', async () => {
    const { world, broker, client } = setUp({
      'max.block.ms': '2000',
      'default.api.timeout.ms': '2000',
    })
    broker.on(metadataApi, (_request, reply) => reply.drop())
    await expect(settle(world, client.admin().listTopics())).rejects.toThrow('may require SASL')
    await expect(settle(world, client.producer().partitionsFor('t'))).rejects.toThrow(
      'may require SASL',
    )
  })

  it('fails only the login if OAUTHBEARER has no options, as a broker may need none', async () => {
    const { world, client } = setUp(saslProperties('OAUTHBEARER'))
    const admin = client.admin()
    await expect(settle(world, admin.listTopics())).rejects.toThrow('unsecuredLoginStringClaim_sub')
  })

  const kerberos = (options: string) => saslProperties('GSSAPI', options)

  it('fails a Kerberos login on a simulated network, without retrying', async () => {
    const { world, client } = setUp(kerberos('useTicketCache=true serviceName=kafka'))
    await expect(settle(world, client.admin().listTopics())).rejects.toThrow('not available')
  })

  const oauth = (options: string) => saslProperties('OAUTHBEARER', options)
  const endpoint = { 'sasl.oauthbearer.token.endpoint.url': 'https://idp.invalid/token' }
  it.each<[Properties, string]>([
    [{ 'security.protocol': 'sasl_ssl ' }, 'sasl.mechanism is not set and defaults to GSSAPI'],
    [{ ...PLAIN, 'sasl.mechanism': 'GSSAPI' }, 'sasl.mechanism is "GSSAPI"'],
    [{ ...PLAIN, 'sasl.jaas.config': '' }, 'sasl.jaas.config is not set'],
    [{ ...PLAIN, 'sasl.jaas.config': ALICE }, 'sasl.jaas.config cannot be parsed'],
    [{ ...PLAIN, 'sasl.jaas.config': `a.Iam required ${ALICE};` }, 'the login module a.Iam'],
    [saslProperties('PLAIN', 'password=hunter2'), 'must have the options username'],
    [{ ...PLAIN, 'sasl.login.class': 'a.B' }, 'sasl.login.class is a.B'],
    [{ ...PLAIN, 'sasl.client.callback.handler.class': 'a.B' }, 'sasl.client.callback.handler'],
    [{ ...oauth(''), 'sasl.login.callback.handler.class': 'a.B' }, 'sasl.login.callback.handler'],
    [oauth('unsecuredLoginLifetimeSeconds=1'), 'unsecuredLoginStringClaim_sub'],
    [oauth('unsecuredLoginNumberClaim_exp=1'), 'cannot set the claim "exp"'],
    [oauth('unsecuredLoginStringClaim_sub=a unsecuredLoginExtension_auth=hunter2'), '"auth"'],
    [{ ...oauth('clientSecret=hunter2'), ...endpoint }, 'JAAS option clientId must be set'],
    [
      { ...oauth(''), ...endpoint, 'sasl.oauthbearer.assertion.claim.iss': 'a' },
      'private.key.file',
    ],
    [kerberos('principal=a'), 'useKeyTab=true or useTicketCache=true'],
    [kerberos('useKeyTab=true'), 'the option principal'],
    [kerberos('useTicketCache=true'), 'GSSAPI needs sasl.kerberos.service.name'],
    [
      { ...kerberos('useTicketCache=true serviceName=a'), 'sasl.kerberos.service.name': 'b' },
      'is "b", but the JAAS option serviceName is "a"',
    ],
    [
      { ...oauth(''), 'sasl.oauthbearer.token.endpoint.url': 'ftp://a:hunter2@b' },
      'http, https or',
    ],
  ])('rejects %j without quoting a secret', (properties, message) => {
    const { client } = setUp(properties)
    expect(() => client.admin()).toThrow(message)
    expect(() => client.admin()).not.toThrow('hunter2')
  })
})
