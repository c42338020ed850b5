// One broker configuration with a listener for each kind of authentication, for both Apache Kafka
// and Kafkette.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import type { Distribution } from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import {
  HOST,
  serverProperties,
  type Properties,
} from '../../../fixture/launch/process/properties.ts'
import { newClusterId, NodeRandom } from '../../../src/real/node-random.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { generateCertificates, type Certificates } from '../../../fixture/security/certificates.ts'
import { jaasLine } from '../../../fixture/security/client-access.ts'
import { addScramUsers } from '../../../fixture/security/scram-users.ts'
import { Admin } from '../../../src/client/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import {
  AUDIENCE,
  ISSUER,
  OAUTH_MODULE,
  SIGNED_HANDLER,
  TokenIssuer,
} from '../../support/client/oauth-tokens.ts'

/** The same users are configured for PLAIN and SCRAM. */
export const USERS = { alice: 'secret', bob: 'other' }

const PROTOCOLS = {
  /** PLAIN and SCRAM. */
  passwords: 'SASL_PLAINTEXT',
  /** Every mechanism, with a session lifetime. */
  sessions: 'SASL_PLAINTEXT',
  /** OAUTHBEARER with the options of the unsecured validator. */
  unsecured: 'SASL_PLAINTEXT',
  signed: 'SASL_PLAINTEXT',
  /** Signed tokens without an expected audience or issuer. */
  unchecked: 'SASL_PLAINTEXT',
  mutual: 'SSL',
  /** No mapping rule matches the client's certificate. */
  unmapped: 'SSL',
  /** PLAIN over TLS, where the unprefixed `ssl.client.auth=required` does not apply. */
  encrypted: 'SASL_SSL',
}
export type ListenerName = keyof typeof PROTOCOLS

export interface SecuredBroker extends AsyncDisposable {
  readonly ports: Readonly<Record<ListenerName, number>>
  readonly certificates: Certificates
  readonly issuer: TokenIssuer
  readonly directory: string
}

/** Apache Kafka reads only the JWKS URLs that a system property allows. */
export function startSecuredKafka(kafka: ApacheKafka): Promise<SecuredBroker> {
  return startSecuredBroker((jwksUrl) => ({
    name: kafka.name,
    command: (tool) => {
      const [java, ...rest] = kafka.command(tool)
      return [java, `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${jwksUrl}`, ...rest]
    },
  }))
}

export async function startSecuredBroker(
  distributionFor: (jwksUrl: string) => Distribution,
): Promise<SecuredBroker> {
  await using stack = new AsyncDisposableStack()
  const directory = stack.adopt(temporaryDirectory(), removeDirectory)
  const issuer = new TokenIssuer()
  const certificates = await generateCertificates([], ['client'])
  const jwksUrl = pathToFileURL(join(directory, 'jwks.json'))
  writeFileSync(jwksUrl, issuer.jwks)
  const ports = {} as Record<ListenerName, number>
  for (const name of Object.keys(PROTOCOLS)) ports[name as ListenerName] = await findFreePort(HOST)
  const node = { id: 1, port: await findFreePort(HOST), controllerPort: await findFreePort(HOST) }
  const logDir = join(directory, 'data')
  const base = serverProperties(
    { ...node, logDirs: [logDir] },
    { brokers: 1, voters: [{ id: 1, port: node.controllerPort }] },
  )
  const extend = (name: string, values: object, separator: string): Properties => ({
    [name]: [base[name], ...Object.entries(values).map((entry) => entry.join(separator))].join(),
  })
  const server = new KafkaServer({
    ...node,
    distribution: distributionFor(jwksUrl.href),
    clusterId: newClusterId(),
    logDir,
    properties: {
      ...base,
      ...extend('listeners', ports, `://${HOST}:`),
      ...extend('listener.security.protocol.map', PROTOCOLS, ':'),
      ...tlsProperties(directory, certificates),
      ...saslProperties(jwksUrl.href),
    },
  })
  await server.format()
  const launched = stack.adopt(server.launch(), (each) => each.stop('SIGKILL'))
  const isReady = async () => (await server.liveBrokerIds()).length === 1
  await launched.waitUntil('start', isReady, { intervalMs: 100, timeoutMs: 120_000 })
  const admin = new Admin(
    { 'bootstrap.servers': `${HOST}:${node.port}` },
    { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() },
  )
  await addScramUsers(admin, USERS).finally(() => admin.close())
  const owned = stack.move()
  return {
    ports,
    certificates,
    issuer,
    directory,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

function tlsProperties(directory: string, { ca, broker }: Certificates): Properties {
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text)
    return join(directory, name)
  }
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': write('broker.pem', `${broker.key}\n${broker.cert}`),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': write('ca.pem', ca),
    'ssl.client.auth': 'required',
    'listener.name.unmapped.ssl.principal.mapping.rules': 'RULE:^CN=admin$/admin/',
  }
}

function saslProperties(jwksUrl: string): Properties {
  const users = Object.entries(USERS).map(([name, password]) => [`user_${name}`, password])
  const plain = { 'plain.sasl.jaas.config': jaasLine('PLAIN', Object.fromEntries(users)) }
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required;'
  const passwords = {
    ...plain,
    'scram-sha-256.sasl.jaas.config': scram,
    'scram-sha-512.sasl.jaas.config': scram,
  }
  const oauth = (options = '') => ({
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'oauthbearer.sasl.jaas.config': `${OAUTH_MODULE} required ${options};`,
  })
  const signed = {
    ...oauth(),
    'oauthbearer.sasl.server.callback.handler.class': SIGNED_HANDLER,
    'oauthbearer.sasl.oauthbearer.jwks.endpoint.url': jwksUrl,
  }
  const listeners: Partial<Record<ListenerName, Properties>> = {
    passwords: { ...passwords, 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512' },
    sessions: {
      ...passwords,
      ...oauth(),
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'connections.max.reauth.ms': '1800000',
      'scram-sha-512.connections.max.reauth.ms': '200',
      'sasl.server.max.receive.size': '1000',
    },
    unsecured: oauth(
      // Apache Kafka also logs in with any options, and needs a subject for that.
      'unsecuredLoginStringClaim_sub="broker" ' +
        'unsecuredValidatorPrincipalClaimName="name" unsecuredValidatorScopeClaimName="roles" ' +
        'unsecuredValidatorRequiredScope="read write" unsecuredValidatorAllowableClockSkewMs="60000"',
    ),
    signed: {
      ...signed,
      'sasl.oauthbearer.expected.audience': `${AUDIENCE},other`,
      'sasl.oauthbearer.expected.issuer': ISSUER,
    },
    unchecked: {
      ...signed,
      'sasl.oauthbearer.sub.claim.name': 'name',
      'sasl.oauthbearer.allow.unverified.audience': 'true',
      'sasl.oauthbearer.allow.unverified.issuer': 'true',
    },
    encrypted: { ...plain, 'sasl.enabled.mechanisms': 'PLAIN' },
  }
  return Object.fromEntries(
    Object.entries(listeners).flatMap(([listener, settings]) =>
      Object.entries(settings).map(([name, value]) => [`listener.name.${listener}.${name}`, value]),
    ),
  )
}
