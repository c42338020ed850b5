// A node without the fixture's interceptor, so that Produce requests are pipelined.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createNode } from '../../../broker/index.ts'
import {
  HOST,
  serverProperties,
  type Properties,
} from '../../../fixture/launch/process/properties.ts'
import { VirtualClock } from '../../../fixture/faults/virtual-clock.ts'
import { newClusterId, NodeRandom } from '../../../src/real/node-random.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { memoryData, memoryPorts } from '../../../fixture/node/memory-ports.ts'
import { jaasLine } from '../../../fixture/security/client-access.ts'
import { KRB5_MODULE } from '../../../src/base/jaas-config.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { ScopedPorts } from '../../../src/real/scoped-ports.ts'
import { writeBatch } from '../../../src/wire/batch-records.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { saslHandshakeApi } from '../../../src/wire/messages/17-sasl-handshake.ts'
import { saslAuthenticateApi } from '../../../src/wire/messages/36-sasl-authenticate.ts'
import { decodeResponse, encodeRequest } from '../../../src/wire/request.ts'
import {
  AUDIENCE,
  bearerMessage,
  ISSUER,
  OAUTH_MODULE,
  SIGNED_HANDLER,
  TokenIssuer,
  unsecuredToken,
} from '../../support/client/oauth-tokens.ts'
import { CLOSED, SaslClient } from '../../support/client/sasl-client.ts'
import { eventually } from '../../support/eventually.ts'

const HANDLER = 'listener.name.secure.oauthbearer.sasl.server.callback.handler.class'
const JAAS = 'listener.name.secure.oauthbearer.sasl.jaas.config'
const JWKS_URL = 'sasl.oauthbearer.jwks.endpoint.url'
const PLAIN = {
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.secure.plain.sasl.jaas.config': jaasLine('PLAIN', { user_alice: 'secret' }),
}
const KERBEROS_JAAS = 'listener.name.secure.gssapi.sasl.jaas.config'
const KEYTAB = `${KRB5_MODULE} required useKeyTab=true keyTab="/absent" principal="kafka/a@B"`
const KERBEROS = {
  ...PLAIN,
  'sasl.enabled.mechanisms': 'PLAIN,GSSAPI',
  'sasl.kerberos.service.name': 'kafka',
  [KERBEROS_JAAS]: `${KEYTAB};`,
}
const UNSECURED = { 'sasl.enabled.mechanisms': 'OAUTHBEARER', [JAAS]: `${OAUTH_MODULE} required;` }
const signed = (url: string): Properties => ({
  ...UNSECURED,
  [HANDLER]: SIGNED_HANDLER,
  [JWKS_URL]: url,
  'sasl.oauthbearer.expected.audience': AUDIENCE,
  'sasl.oauthbearer.expected.issuer': ISSUER,
})

/** Creates a node whose listener SECURE has this protocol. It ends with the test. */
async function createBroker(properties: Properties, protocol = 'SASL_PLAINTEXT') {
  const listener = { name: 'SECURE', port: await findFreePort(), protocol }
  const spec = { id: 1, port: await findFreePort(), controllerPort: await findFreePort() }
  const cluster = { brokers: 1, voters: [{ id: 1, port: spec.controllerPort }], properties }
  const clock = new VirtualClock()
  const events: NodeEvent[] = []
  const { ports } = memoryPorts({
    node: 'broker-1',
    data: memoryData(),
    clock,
    network: new NodeNetwork(),
    random: new NodeRandom(),
    onEvent: (event) => events.push(event),
  })
  const scope = new ScopedPorts(ports)
  onTestFinished(() => scope.kill())
  const ready = Promise.withResolvers<void>()
  const node = createNode(
    {
      properties: serverProperties({ ...spec, logDirs: ['/data'], listener }, cluster),
      clusterId: newClusterId(),
      onReady: ready.resolve,
      onFatal: ready.reject,
    },
    scope.ports,
  )
  const connect = (): SaslClient => {
    const client = new SaslClient(listener.port)
    onTestFinished(() => client.close())
    return client
  }
  return {
    start: () => {
      node.start()
      return ready.promise
    },
    connect,
    now: () => clock.wallMs(),
    advance: (ms: number) => clock.advance({ ms, settle: () => Promise.resolve() }),
    events: (kind: string) =>
      events.filter((each) => each.kind === kind).map(({ fields }) => fields),
    allEvents: () => JSON.stringify(events),
    /** Whether the broker accepts the token. */
    logIn: async (token: string, client = connect()): Promise<boolean> => {
      await client.shakeHands('OAUTHBEARER')
      const response = await client.authenticate(bearerMessage(token))
      return response !== CLOSED && response.sessionLifetimeMs > 0
    },
  }
}

async function startBroker(properties: Properties): ReturnType<typeof createBroker> {
  const broker = await createBroker(properties)
  await broker.start()
  return broker
}

const isOpen = async (client: SaslClient): Promise<boolean> =>
  (await client.ask(metadataApi, 9, { topics: [] })) !== CLOSED

describe('a session', () => {
  it('ends with its token, unless the client re-authenticates', async () => {
    const broker = await startBroker(UNSECURED)
    const [renewing, expiring] = [broker.connect(), broker.connect()]
    const token = unsecuredToken({ exp: 100 })
    for (const client of [renewing, expiring]) await broker.logIn(token, client)
    await broker.advance(50_000)
    expect(await isOpen(expiring)).toBe(true)
    await broker.advance(51_000)
    expect(await broker.logIn(unsecuredToken({}, broker.now()), renewing)).toBe(true)
    expect([await isOpen(renewing), await isOpen(expiring)]).toEqual([true, false])
    expect(await broker.logIn(token)).toBe(false)

    const login = { listener: 'SECURE', mechanism: 'OAUTHBEARER', user: 'alice' }
    expect(broker.events('connection.reauthenticated')).toMatchObject([login])
    expect(broker.events('connection.session-expired')).toMatchObject([login])
    expect(broker.events('authentication.failed')).toMatchObject([
      { reason: 'The token of alice has expired', isExpired: true },
    ])
    expect(broker.allEvents()).not.toContain(token.split('.')[1])
  })

  it('keeps pipelined Produce requests in order, and appends none after expiry', async () => {
    const broker = await startBroker({ ...PLAIN, 'connections.max.reauth.ms': '60000' })
    const record = { key: null, value: null, headers: [] }
    const records = writeBatch({ timestampMs: Date.now(), records: [record] })
    const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }]
    const produce = encodeRequest(produceApi, 9, 1, 'test', {
      acks: -1,
      timeoutMs: 5000,
      topicData,
    })
    const login = (password = 'secret') => [
      encodeRequest(saslHandshakeApi, 1, 1, 'test', { mechanism: 'PLAIN' }),
      encodeRequest(saslAuthenticateApi, 2, 1, 'test', {
        authBytes: Buffer.from(`\0alice\0${password}`),
      }),
    ]
    const offsets = async (client: SaslClient, ...requests: Buffer[][]) =>
      (await client.pipeline(requests))
        .filter((_, index) => requests[index] === produce)
        .map((frame) =>
          frame === CLOSED
            ? CLOSED
            : decodeResponse(produceApi, 9, frame).body.responses[0]?.partitionResponses[0]
                ?.baseOffset,
        )
    const client = broker.connect()
    await client.pipeline(login())
    await vi.waitUntil(async () => {
      await client.ask(metadataApi, 9, { topics: [{ name: 't' }], allowAutoTopicCreation: true })
      return (await offsets(client, produce))[0] === 0
    }, 10_000)

    expect(await offsets(client, produce, produce, ...login(), produce, produce)).toEqual([
      1, 2, 3, 4,
    ])
    await broker.advance(60_000)
    expect(await offsets(client, produce, produce)).toEqual([CLOSED, CLOSED])
    expect(await offsets(broker.connect(), ...login(), produce, ...login('x'), produce)).toEqual([
      5,
      CLOSED,
    ])
    expect(await offsets(broker.connect(), ...login(), produce)).toEqual([6])
  })

  it.each(['secre', 'secrets', 'secretsecret', 'Secret'])(
    'is not opened by %s',
    async (password) => {
      const client = (await startBroker(PLAIN)).connect()
      await client.shakeHands('PLAIN')
      expect(await client.authenticate(`\0alice\0${password}`)).toMatchObject({ errorCode: 58 })
    },
  )

  it('is not opened by a scheme other than Bearer', async () => {
    const client = (await startBroker(UNSECURED)).connect()
    await client.shakeHands('OAUTHBEARER')
    const message = bearerMessage(unsecuredToken()).replace('Bearer', 'Basic')
    expect(await client.authenticate(message)).toMatchObject({ errorCode: 58 })
  })
})

describe('a JWKS endpoint', () => {
  async function startProvider(body: string) {
    const provider = { url: '', status: 200, body, requests: 0 }
    const server = createServer((_, response) => {
      provider.requests += 1
      response.writeHead(provider.status).end(provider.body)
    })
    await once(server.listen(0, HOST), 'listening')
    onTestFinished(() => server.close().closeAllConnections())
    provider.url = `http://${HOST}:${(server.address() as AddressInfo).port}/keys?key=canary`
    return provider
  }

  it('is read again for a new key, at a limited rate, and when the keys are outdated', async () => {
    const [first, second] = [new TokenIssuer('1'), new TokenIssuer('2')]
    const provider = await startProvider(first.jwks)
    const refresh = { 'sasl.oauthbearer.jwks.endpoint.refresh.ms': '60000' }
    const broker = await startBroker({ ...signed(provider.url), ...refresh })
    expect([await broker.logIn(first.sign()), provider.requests]).toEqual([true, 1])
    provider.body = second.jwks
    expect([await broker.logIn(second.sign()), provider.requests]).toEqual([true, 2])
    expect([await broker.logIn(first.sign()), provider.requests]).toEqual([false, 2])
    provider.body = first.jwks
    await broker.advance(60_000)
    expect([await broker.logIn(first.sign()), provider.requests]).toEqual([true, 3])
    expect(broker.events('authentication.config-warning')).toEqual([])
  })

  it('that fails rejects logins until it recovers, and later leaves its keys in use', async () => {
    const issuer = new TokenIssuer()
    const provider = await startProvider(' '.repeat(1024 * 1024 + 1))
    const backoff = { 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': '10000' }
    const refresh = { 'sasl.oauthbearer.jwks.endpoint.refresh.ms': '60000' }
    const broker = await startBroker({ ...signed(provider.url), ...backoff, ...refresh })
    expect(await broker.logIn(unsecuredToken())).toBe(false)
    provider.body = issuer.jwks
    expect(await broker.logIn(issuer.sign())).toBe(false)
    await broker.advance(10_000)
    expect(await broker.logIn(issuer.sign())).toBe(true)
    provider.status = 503
    await broker.advance(60_000)
    expect(await broker.logIn(issuer.sign())).toBe(true)
    expect(broker.events('authentication.jwks-failed').map(({ reason }) => reason)).toEqual([
      'the key set is larger than 1048576 bytes',
      'the endpoint returned HTTP status 503',
    ])
    expect(broker.allEvents()).not.toContain('canary')
  })

  it('may be a file with a byte order mark and keys without IDs', async () => {
    const issuers = [new TokenIssuer(null), new TokenIssuer(null)]
    const directory = temporaryDirectory()
    onTestFinished(() => removeDirectory(directory))
    const url = pathToFileURL(join(directory, 'keys.json'))
    writeFileSync(url, `\uFEFF${JSON.stringify({ keys: issuers.map(({ jwk }) => jwk) })}\r\n`)
    const broker = await startBroker({
      ...signed(`${url.href} `),
      'sasl.oauthbearer.expected.audience': '',
      'sasl.oauthbearer.allow.unverified.audience': 'true',
    })
    for (const issuer of issuers) expect(await broker.logIn(issuer.sign())).toBe(true)
    expect(await broker.logIn(new TokenIssuer(null).sign())).toBe(false)
  })
})

describe('start-up', () => {
  const UNUSED = `https://${HOST}:1/keys`
  const withOption = (option: string) => ({ [JAAS]: `${OAUTH_MODULE} required ${option};` })

  it.each<[string, Properties, Properties]>([
    ['a JWKS URL without its handler', UNSECURED, { [JWKS_URL]: UNUSED }],
    ['an issuer without the handler', UNSECURED, { 'sasl.oauthbearer.expected.issuer': ISSUER }],
    ['an unknown handler', UNSECURED, { [HANDLER]: 'com.example.Handler' }],
    ['an unprefixed handler', PLAIN, { 'sasl.server.callback.handler.class': 'com.example.Ldap' }],
    ['an unknown validator', signed(UNUSED), { 'sasl.oauthbearer.jwt.validator.class': 'a.B' }],
    ['an unknown login module', UNSECURED, { [JAAS]: 'com.example.Module required;' }],
    ['a missing JAAS config', UNSECURED, { [JAAS]: '' }],
    ['a misspelled option', UNSECURED, withOption('unsecuredValidatorRequiredScopes="a"')],
    ['a negative skew', UNSECURED, withOption('unsecuredValidatorAllowableClockSkewMs="-1"')],
    ['a JWKS trust store', signed(UNUSED), withOption('ssl.truststore.location="a"')],
    ['a missing JWKS URL', signed(UNUSED), { [JWKS_URL]: '' }],
    ['an FTP URL', signed(UNUSED), { [JWKS_URL]: `ftp://${HOST}/keys` }],
    ['a missing JWKS file', signed(UNUSED), { [JWKS_URL]: new URL('none', import.meta.url).href }],
    ['a file that is not a JWKS', signed(UNUSED), { [JWKS_URL]: import.meta.url }],
    ['an unknown mechanism', PLAIN, { 'sasl.enabled.mechanisms': 'PLAIN,NTLM' }],
    ['Kerberos without a login', KERBEROS, { [KERBEROS_JAAS]: '' }],
    ['Kerberos without a service name', KERBEROS, { 'sasl.kerberos.service.name': '' }],
    ['an invalid Kerberos rule', KERBEROS, { 'sasl.kerberos.principal.to.local.rules': 'RULE:' }],
    [
      'a lifetime with a unit',
      PLAIN,
      { 'listener.name.secure.plain.connections.max.reauth.ms': '1h' },
    ],
    ['a principal builder', PLAIN, { 'listener.name.secure.principal.builder.class': 'a.B' }],
  ])('fails for %s, and names the setting', async (_, base, invalid) => {
    await expect(createBroker({ ...base, ...invalid })).rejects.toThrow(Object.keys(invalid)[0])
  })

  it.each([
    ['listener.name.secure.ssl.client.auth', 'requierd'],
    ['ssl.principal.mapping.rules', 'RULE:^CN=(.*)$'],
  ])('of an SSL listener fails for %s=%s', async (name, value) => {
    await expect(createBroker({ [name]: value }, 'SSL')).rejects.toThrow(name)
  })

  it('warns that SASL_SSL ignores the unprefixed ssl.client.auth', async () => {
    const warnings = async (name: string) =>
      (await createBroker({ ...PLAIN, [name]: 'required' }, 'SASL_SSL')).events(
        'authentication.config-warning',
      )
    expect(await warnings('ssl.client.auth')).toMatchObject([{ setting: 'ssl.client.auth' }])
    expect(await warnings('listener.name.secure.ssl.client.auth')).toEqual([])
  })

  // A machine without MIT Kerberos has another reason.
  it.each([
    [`${KEYTAB};`, /absent|Linux|libgssapi/],
    [`${KEYTAB} krb5Conf="/none.conf";`, /none\.conf|Linux/],
    [jaasLine('PLAIN', {}), /useKeyTab=true/],
  ])('warns once that GSSAPI is rejected, and serves PLAIN, with %s', async (login, reason) => {
    const broker = await startBroker({ ...KERBEROS, [KERBEROS_JAAS]: login })
    const warnings = () => broker.events('authentication.config-warning')
    await eventually(() => expect(warnings()[0]?.['reason']).toMatch(reason))

    for (const [mechanism, errorCode] of [
      ['GSSAPI', 58],
      ['PLAIN', 0],
    ] as const) {
      const client = broker.connect()
      await client.shakeHands(mechanism)
      expect(await client.authenticate('\0alice\0secret')).toMatchObject({ errorCode })
    }
    expect(warnings()).toHaveLength(1)
  })

  it('warns about a missing audience and issuer, with which Kafka 4.4 does not start', async () => {
    const unset = {
      'sasl.oauthbearer.expected.audience': '',
      'sasl.oauthbearer.expected.issuer': '',
    }
    const broker = await createBroker({ ...signed(UNUSED), ...unset })
    expect(broker.events('authentication.config-warning').map(({ reason }) => reason)).toEqual([
      expect.stringMatching(/only tokens without an audience.*Kafka 4.4.*unverified.audience=true/),
      expect.stringMatching(/any issuer.*Kafka 4.4.*unverified.issuer=true/),
    ])
  })

  it('warns about unsigned tokens', async () => {
    const broker = await createBroker(UNSECURED)
    expect(broker.events('authentication.config-warning')).toMatchObject([{ setting: HANDLER }])
  })
})
