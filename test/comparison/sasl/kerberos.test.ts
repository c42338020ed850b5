// The same Kerberos logins of Java, librdkafka and Kafkette's client, on Apache Kafka and Kafkette.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, vi } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import {
  HOST,
  serverProperties,
  writeProperties,
} from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { KRB5_MODULE } from '../../../src/base/jaas-config.ts'
import { createClient, type Properties } from '../../../src/client/index.ts'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { NO_SECURITY_LAYER } from '../../../src/base/kerberos-login.ts'
import { securedNetwork } from '../../../src/client/security/secured-network.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { establish } from '../../../src/real/kerberos/gssapi-processes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { saslAuthenticateApi } from '../../../src/wire/messages/36-sasl-authenticate.ts'
import { decodeResponse, encodeRequest } from '../../../src/wire/request.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { CLOSED, SaslClient } from '../../support/client/sasl-client.ts'
import { jaasLine } from '../../support/client/sasl-properties.ts'
import { eventually } from '../../support/eventually.ts'
import { kafketteWith } from '../../support/process/cli-process.ts'
import { CLUSTER_ID } from '../../support/process/server-files.ts'
import { findKafka } from '../find-kafka.ts'
import { hasKerberos, Kdc, SERVICE } from './kdc.ts'

const kafka = await findKafka()
const SESSION_MS = 2000
const INVALID = 'due to invalid credentials with SASL mechanism GSSAPI'
const METADATA = { topics: [], allowAutoTopicCreation: false }
let kdc: Kdc

const gssapi = (login: string): Properties => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.kerberos.service.name': 'kafka',
  'sasl.jaas.config': login,
})

function runJava(file: string, ...args: string[]): LaunchedProcess {
  const [java, ...rest] = kafka!.javaCommand(join(import.meta.dirname, file), 'off')
  return new LaunchedProcess([java, `-Djava.security.krb5.conf=${kdc.conf}`, ...rest, ...args])
}

describe.skipIf(!hasKerberos() || kafka === null)('Kerberos', () => {
  beforeAll(async () => {
    const users = ['alice', 'bob', 'Shop/App', 'stale', 'removed']
    kdc = await Kdc.start('EXAMPLE.TEST', [SERVICE, 'other/localhost', ...users])
    kdc.admin('cpw -randkey stale')
    kdc.admin('delprinc -force removed')
    for (const [name, value] of Object.entries(kdc.env)) vi.stubEnv(name, value)
    return async () => {
      vi.unstubAllEnvs()
      await kdc[Symbol.asyncDispose]()
    }
  })

  describe.each(['Kafkette', 'Apache Kafka'])('on %s', (name) => {
    const ports = { secure: 0, short: 0 }
    const servers = (): string => `localhost:${ports.secure}`

    /** Resolves with the topics that the login may describe, or with the error. */
    async function topicsOf(properties: Properties, bootstrapServers = servers()) {
      const client = createClient({ bootstrapServers, properties, ports: realPorts() })
      const topics = await client
        .admin()
        .listTopics()
        .then((all) => all.map((each) => each.name), messageOf)
      await client.close()
      return topics
    }

    beforeAll(async () => {
      ports.secure = await findFreePort(HOST)
      ports.short = await findFreePort(HOST)
      const node = {
        id: 1,
        port: await findFreePort(HOST),
        controllerPort: await findFreePort(HOST),
      }
      const logDir = kdc.path(`data-${node.port}`)
      const voters = [{ id: 1, port: node.controllerPort }]
      const base = serverProperties({ ...node, logDirs: [logDir] }, { brokers: 1, voters })
      const logins = ['secure', 'short', 'controller'].flatMap((listener) => [
        [`listener.name.${listener}.gssapi.sasl.jaas.config`, kdc.login(SERVICE)],
        [`listener.name.${listener}.plain.sasl.jaas.config`, jaasLine('PLAIN', 'user_bob=secret')],
      ])
      const server = new KafkaServer({
        ...node,
        distribution:
          name === 'Kafkette'
            ? kafketteDistribution(currentMain())
            : kafka!.withFlags([`-Djava.security.krb5.conf=${kdc.conf}`]),
        clusterId: CLUSTER_ID,
        logDir,
        properties: {
          ...base,
          ...(Object.fromEntries(logins) as Properties),
          listeners: `${base['listeners']},SECURE://${HOST}:${ports.secure},SHORT://${HOST}:${ports.short}`,
          'advertised.listeners': `PLAINTEXT://${HOST}:${node.port},SECURE://${servers()},SHORT://localhost:${ports.short}`,
          'listener.security.protocol.map':
            'PLAINTEXT:PLAINTEXT,SECURE:SASL_PLAINTEXT,SHORT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
          'sasl.enabled.mechanisms': 'GSSAPI,PLAIN',
          'sasl.kerberos.service.name': 'kafka',
          'sasl.kerberos.principal.to.local.rules': 'RULE:[2:$1-$2](Shop-.*)s/-/./L,DEFAULT',
          'listener.name.short.connections.max.reauth.ms': `${SESSION_MS}`,
          'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
          'super.users': 'User:kafka;User:alice;User:ANONYMOUS',
        },
      })
      await server.format()
      const launched = server.launch()
      const isReady = async () => (await server.liveBrokerIds()).length === 1
      await launched.waitUntil('start', isReady, { intervalMs: 100, timeoutMs: 120_000 })

      const file = writeProperties(kdc.path('alice.properties'), gssapi(kdc.login('alice')))
      for (const line of [
        'topics --create --topic orders',
        'acls --add --allow-principal User:shop.app --operation All --topic orders',
      ]) {
        const flags = ['--bootstrap-server', servers(), '--command-config', file]
        await kafketteWith({}, ...line.split(' '), ...flags).succeeded()
      }
      return () => launched.stop('SIGKILL')
    })

    it('applies ACLs to the mapped name', async () => {
      await eventually(async () => {
        expect(await topicsOf(gssapi(kdc.login('Shop/App')))).toEqual(['orders'])
      })
      expect(await topicsOf(gssapi(kdc.login('bob')))).toEqual([])
    })

    it("takes the host name of a broker's address", async () => {
      expect(await topicsOf(gssapi(kdc.login('alice')), `${HOST}:${ports.secure}`)).toEqual([
        'orders',
      ])
    })

    it('logs in with a ticket cache, and leaves the cache unchanged', async () => {
      const cache = kdc.kinit('alice')
      const before = readFileSync(cache)
      const login = `${KRB5_MODULE} required useTicketCache=true`
      expect(await topicsOf(gssapi(`${login} ticketCache="${cache}";`))).toEqual(['orders'])
      expect(await topicsOf(gssapi(`${login};`))).toContain('No credentials cache found')
      expect(await topicsOf(gssapi(`${login} ticketCache="${cache}" principal=bob;`))).toMatch(
        'does not match',
      )
      const both = kdc.login('alice').replace(';', ' useTicketCache=true;')
      expect(await topicsOf(gssapi(both))).toEqual(['orders'])

      const jaas = kdc.path('client.conf')
      writeFileSync(jaas, `KafkaClient {\n  ${login} serviceName=kafka;\n};\n`)
      const file = writeProperties(kdc.path('cache.properties'), {
        'security.protocol': 'SASL_PLAINTEXT',
      })
      const env = {
        KRB5_CONFIG: kdc.confWithPort(await findFreePort(HOST)),
        KRB5CCNAME: cache,
        KAFKA_OPTS: `-Djava.security.krb5.conf=${kdc.conf} -Djava.security.auth.login.config=${jaas}`,
      }
      const flags = ['--bootstrap-server', servers(), '--command-config', file]
      const result = await kafketteWith(env, 'topics', '--list', ...flags).end()
      expect(result).toMatchObject({ code: 0, stdout: 'orders\n', stderr: '' })
      expect(readFileSync(cache)).toEqual(before)
    })

    it.each<[string, () => Properties, RegExp | string]>([
      ['an outdated key', () => gssapi(kdc.login('stale')), 'Preauthentication failed'],
      [
        'an unknown principal',
        () => gssapi(kdc.login('removed')),
        'not found in Kerberos database',
      ],
      [
        "another user's keytab",
        () => gssapi(kdc.login('alice', kdc.keytab('bob'))),
        /alice@|bob\.keytab/,
      ],
      ['a missing keytab', () => gssapi(kdc.login('alice', kdc.path('absent'))), /absent/],
      [
        'a ticket for another service',
        () => ({ ...gssapi(kdc.login('alice')), 'sasl.kerberos.service.name': 'other' }),
        INVALID,
      ],
      [
        'an unknown service',
        () => ({ ...gssapi(kdc.login('alice')), 'sasl.kerberos.service.name': 'none' }),
        'none/localhost',
      ],
    ])('reports %s', async (_, properties, expected) => {
      expect(await topicsOf(properties())).toMatch(expected)
    })

    it('re-authenticates a connection whose session expires', async () => {
      const { clock, ...others } = realPorts()
      const network = securedNetwork({ clock, ...others, properties: gssapi(kdc.login('alice')) })
      const address = { host: 'localhost', port: ports.short }
      const connection = new ClientConnection({ network, clock, address, clientId: 'test' })
      const untilMs = clock.monoMs() + 2 * SESSION_MS
      while (clock.monoMs() < untilMs) {
        const error = await new Promise((done) =>
          connection.request(metadataApi, 12, METADATA, 30_000, done),
        )
        expect(error).toBeNull()
      }
      connection.close()
    })

    it('accepts tokens without request headers, and does not respond to the last one', async () => {
      const login = {
        principal: 'alice',
        keytab: kdc.keytab('alice'),
        ticketCache: null,
        krb5Conf: '',
      }
      const target = { service: 'kafka', host: 'localhost', message: NO_SECURITY_LAYER }
      const { token, wrappedMessage } = await establish({ role: 'initiator', login, ...target })
      const client = new SaslClient(ports.secure)
      await client.shakeHands('GSSAPI', 0)
      expect(await client.sendBareToken(token)).not.toBe(CLOSED)
      const size = Buffer.from([0, 0, 0, wrappedMessage.length])
      const request = encodeRequest(metadataApi, 12, 7, 'test', METADATA)
      const [frame] = await client.pipeline([[size, wrappedMessage, ...request]])
      expect(decodeResponse(metadataApi, 12, frame as Buffer).body.clusterId).toBe(CLUSTER_ID)
      client.close()

      // Kafka closes the connection instead of sending an error.
      const again = new SaslClient(ports.secure)
      await again.shakeHands('GSSAPI')
      const repeated = await again.ask(saslAuthenticateApi, 2, { authBytes: token })
      expect(repeated === CLOSED || repeated.errorCode !== 0).toBe(true)
      again.close()
    })

    it.each(['', 'not a ticket'])('rejects the token %j', async (token) => {
      const client = new SaslClient(ports.secure)
      await client.shakeHands('GSSAPI')
      expect(await client.authenticate(token)).toMatchObject({
        errorMessage: expect.stringContaining(INVALID) as string,
      })
      client.close()
    })

    it("accepts Java's logins", async () => {
      const config = (login: string, more: Properties = {}) => ({
        'bootstrap.servers': servers(),
        ...gssapi(login),
        ...more,
      })
      const cache = `${KRB5_MODULE} required useTicketCache=true ticketCache="${kdc.kinit('bob')}";`
      const configs = {
        keytab: config(kdc.login('alice')),
        cache: config(cache),
        plain: config(jaasLine('PLAIN', 'username=bob password=secret'), {
          'sasl.mechanism': 'PLAIN',
        }),
        other: config(kdc.login('bob'), { 'sasl.kerberos.service.name': 'other' }),
      }
      await using client = runJava('Logins.java')
      client.child.stdin.end(JSON.stringify(configs))
      await client.succeeded()
      expect(JSON.parse(client.stdout)).toEqual({
        keytab: 'ok',
        cache: 'ok',
        plain: 'ok',
        other: expect.stringContaining(INVALID) as string,
      })
    })

    it("re-authenticates Java's client", async () => {
      const file = writeProperties(kdc.path('java.properties'), {
        ...gssapi(kdc.login('alice')),
        'bootstrap.servers': `localhost:${ports.short}`,
      })
      await using client = runJava('Reauthenticate.java', file)
      await client.succeeded()
      expect(client.stdout).toBe('failed: 0.0\n')
    })

    it("accepts librdkafka's login, which asks for mutual authentication", async () => {
      const env = { ...kdc.env, KRB5CCNAME: kdc.kinit('Shop/App') }
      const configs = [
        'security.protocol=SASL_PLAINTEXT',
        'sasl.kerberos.min.time.before.relogin=0',
      ]
      const kcat = [
        'kcat',
        '-b',
        servers(),
        '-t',
        'orders',
        ...configs.flatMap((each) => ['-X', each]),
      ] as const
      await using producer = new LaunchedProcess([...kcat, '-P'], { env })
      producer.child.stdin.end('from kcat\n')
      await producer.succeeded()
      await using consumer = new LaunchedProcess([...kcat, '-C', '-o', '-1', '-e'], { env })
      await consumer.succeeded()
      expect(consumer.stdout).toBe('from kcat\n')
    })
  })
})
