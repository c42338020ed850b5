// A dry run and a start share the plan, which rejects the settings that a server would reject.
import { describe, expect, it } from 'vitest'
import { messageOf } from '../../../src/base/errors.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import {
  KEY_STORE,
  kraftService,
  REGISTRY_AND_CONNECT,
} from '../../support/compose/project-folder.ts'

const SECURITY = 'org.apache.kafka.common.security'
const KERBEROS_LOGIN = 'com.sun.security.auth.module.Krb5LoginModule required;'
const KERBEROS = { ...outside('SASL_PLAINTEXT'), KAFKA_SASL_ENABLED_MECHANISMS: 'GSSAPI' }
const OAUTH = {
  ...outside('SASL_PLAINTEXT'),
  KAFKA_SASL_ENABLED_MECHANISMS: 'OAUTHBEARER',
  KAFKA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE: 'shop',
  KAFKA_LISTENER_NAME_OUTSIDE_OAUTHBEARER_SASL_JAAS_CONFIG: `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
}
const ENV_PROVIDER = 'org.apache.kafka.common.config.provider.EnvVarConfigProvider'

function outside(protocol: string): object {
  return {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `INSIDE:PLAINTEXT,OUTSIDE:${protocol},CONTROLLER:PLAINTEXT`,
  }
}

function restService(kind: 'connect' | 'registry', environment: object): object {
  const service = REGISTRY_AND_CONNECT[kind]
  return { ...service, environment: { ...service.environment, ...environment } }
}

function errorOf(services: object): Promise<string> {
  return plan(services).then(() => 'no error', messageOf)
}

describe('a plan', () => {
  it('accepts a Kerberos login whose keytab does not exist', async () => {
    const login = KERBEROS_LOGIN.replace(';', ' useKeyTab=true keyTab="/absent" principal=kafka;')
    const kafka = kraftService(9092, {
      ...KERBEROS,
      KAFKA_SASL_KERBEROS_SERVICE_NAME: 'kafka',
      KAFKA_LISTENER_NAME_OUTSIDE_GSSAPI_SASL_JAAS_CONFIG: login,
    })
    expect(await errorOf({ kafka })).toBe('no error')
  })

  it('accepts a worker that gets its tokens from an endpoint', async () => {
    const connect = restService('connect', {
      CONNECT_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
      CONNECT_SASL_MECHANISM: 'OAUTHBEARER',
      CONNECT_SASL_JAAS_CONFIG: `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
      CONNECT_SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL: 'http://127.0.0.1:1/token',
      CONNECT_SASL_OAUTHBEARER_ASSERTION_FILE: '/assertion',
    })
    expect(await errorOf({ kafka: kraftService(9092), connect })).toBe('no error')
  })

  it.each<[string, object, RegExp]>([
    ['Kerberos without a login', KERBEROS, /gssapi.sasl.jaas.config is not set/],
    [
      'no JAAS config',
      { ...KERBEROS, KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN' },
      /sasl.jaas.config is not set/,
    ],
    [
      'a missing key store',
      { ...outside('SSL'), KAFKA_SSL_KEYSTORE_LOCATION: '/absent.jks' },
      /absent\.jks/,
    ],
    ['an unknown listener', { KAFKA_INTER_BROKER_LISTENER_NAME: 'OTHER' }, /OTHER/],
    ['an unknown authorizer', { KAFKA_AUTHORIZER_CLASS_NAME: 'a.B' }, /authorizer.class.name/],
    ['inconsistent bounds', { KAFKA_GROUP_CONSUMER_SESSION_TIMEOUT_MS: 1 }, /session.timeout.ms/],
    [
      'an unknown cordoned directory',
      { KAFKA_CORDONED_LOG_DIRS: '/other' },
      /Missing entries : \/other/,
    ],
    [
      'an invalid value from a config provider',
      {
        KAFKA_CONFIG_PROVIDERS: 'env',
        KAFKA_CONFIG_PROVIDERS_ENV_CLASS: ENV_PROVIDER,
        KAFKA_NUM_PARTITIONS: '$${env:COUNT}',
        COUNT: 'many',
      },
      /num.partitions has an invalid value/,
    ],
  ])('rejects a broker with %s', async (_, environment, expected) => {
    expect(await errorOf({ kafka: kraftService(9092, environment) })).toMatch(expected)
  })

  it.each<['connect' | 'registry', object, RegExp]>([
    [
      'connect',
      { CONNECT_OFFSET_FLUSH_INTERVAL_MS: 'soon', OFFSET_FLUSH_INTERVAL_MS: 'soon' },
      /offset.flush.interval.ms/,
    ],
    ['connect', { VALUE_CONVERTER: 'com.example.Converter' }, /com.example.Converter/],
    [
      'connect',
      {
        CONNECT_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
        CONNECT_SASL_MECHANISM: 'GSSAPI',
        CONNECT_SASL_JAAS_CONFIG: KERBEROS_LOGIN,
      },
      /useKeyTab=true/,
    ],
    ['connect', { CONNECT_LISTENERS: 'https://:8083' }, /requires a private key/],
    [
      'connect',
      {
        CONNECT_REST_EXTENSION_CLASSES:
          'org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension',
      },
      /KAFKA_OPTS/,
    ],
    ['registry', { SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'sideways' }, /sideways/i],
    [
      'connect',
      { CONNECT_SECURITY_PROTOCOL: 'SSL', CONNECT_SSL_TRUSTSTORE_LOCATION: '/absent.jks' },
      /absent\.jks/,
    ],
    [
      'registry',
      {
        SCHEMA_REGISTRY_KAFKASTORE_SECURITY_PROTOCOL: 'SSL',
        SCHEMA_REGISTRY_KAFKASTORE_SSL_TRUSTSTORE_LOCATION: '/absent.jks',
      },
      /absent\.jks/,
    ],
    ['registry', { SCHEMA_REGISTRY_LISTENERS: 'https://0.0.0.0:8081' }, /requires a private key/],
    [
      'registry',
      {
        SCHEMA_REGISTRY_KAFKASTORE_SECURITY_PROTOCOL: 'SASL_PLAINTEXT',
        SCHEMA_REGISTRY_KAFKASTORE_SASL_MECHANISM: 'GSSAPI',
      },
      /GSSAPI/,
    ],
  ])('rejects %s with %j', async (kind, environment, expected) => {
    const error = await errorOf({ kafka: kraftService(9092), rest: restService(kind, environment) })

    expect(error).toMatch(expected)
    expect(error).toMatch(/^rest: .*\n {2}To run without it, add --skip rest$/s)
  })

  it("accepts a worker's settings that only its variables or its own plugins can supply", async () => {
    const connect = restService('connect', {
      CONNECT_CONFIG_PROVIDERS: 'env',
      CONNECT_CONFIG_PROVIDERS_ENV_CLASS: ENV_PROVIDER,
      CONNECT_SESSION_TIMEOUT_MS: '$${env:TIMEOUT}',
      TIMEOUT: 20_000,
      CONNECT_PLUGIN_PATH: '/plugins',
      VALUE_CONVERTER: 'com.example.Converter',
    })

    expect(await errorOf({ kafka: kraftService(9092), connect })).toBe('no error')
  })

  it('lists the errors of all services, each with the flags that would help', async () => {
    const error = await errorOf({
      kafka: kraftService(9092),
      kerberos: kraftService(9192, KERBEROS),
      oauth: kraftService(9292, OAUTH),
      unread: kraftService(9392, {}, { env_file: 'absent.env' }),
      registry: restService('registry', { SCHEMA_REGISTRY_LISTENERS: 'https://0.0.0.0:8081' }),
    })

    expect(error.split('\n')).toEqual([
      '4 services cannot start',
      expect.stringMatching(/^unread: its env_file .* does not exist/),
      '  To run without it, add --skip unread',
      expect.stringMatching(/^kerberos: .*Krb5LoginModule/),
      '  To run without it, add --skip kerberos',
      expect.stringMatching(/^oauth: .*unsigned tokens.*add --lenient$/),
      '  To run without it, add --skip oauth',
      expect.stringMatching(/^registry: .*private key/),
      '  To run without it, add --skip registry',
    ])
  })

  it('lists the errors of listeners, quorums, ports and clusters together with the others', async () => {
    const member = {
      image: 'confluentinc/cp-kafka:7.5.0',
      environment: {
        KAFKA_BROKER_ID: 1,
        KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
        KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092',
      },
    }
    const error = await errorOf({
      kafka: kraftService(9092, {
        KAFKA_LISTENERS: 'INSIDE://:19092,OUTSIDE://,CONTROLLER://:9093',
      }),
      lonely: kraftService(9192, { KAFKA_CONTROLLER_QUORUM_VOTERS: '2@absent:9093' }),
      kerberos: kraftService(9292, KERBEROS),
      same: kraftService(9292),
      a: member,
      b: member,
      connect: REGISTRY_AND_CONNECT.connect,
      registry: {
        image: 'confluentinc/cp-schema-registry:5.5.3',
        environment: { SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL: 'other:2181' },
      },
    })

    expect(error.split('\n').filter((line) => !line.includes('--skip'))).toEqual([
      '4 services cannot start',
      expect.stringMatching(/^lonely: .*0 of these controllers would run/),
      'kafka: listeners: expected NAME://host:port, found "OUTSIDE://"',
      expect.stringMatching(/^kerberos: .*Krb5LoginModule/),
      expect.stringMatching(/^registry: .*KAFKASTORE_BOOTSTRAP_SERVERS/),
      'a, b form one cluster, but two of them have the same node ID, 1',
      'kerberos and same both publish port 9292',
    ])
  })

  it('does not suggest skipping the only broker, or the controller of another', async () => {
    const other = kraftService(9192, {
      KAFKA_NODE_ID: 2,
      KAFKA_PROCESS_ROLES: 'broker',
      KAFKA_LISTENERS: 'INSIDE://:19092,OUTSIDE://:9092',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093',
    })
    const kafka = kraftService(9092, KERBEROS)

    expect(await errorOf({ kafka, ...REGISTRY_AND_CONNECT })).toMatch(
      /^kafka: .*Krb5LoginModule.*$/,
    )
    expect(await errorOf({ kafka, other })).toMatch(/^kafka: .*Krb5LoginModule.*$/)
  })
})

describe('--lenient', () => {
  it.each([
    ['KAFKA_SSL_CLIENT_AUTH', 'ssl.client.auth'],
    ['KAFKA_SSL_CLIENT_AUTHENTICATION', 'ssl.client.authentication'],
    ['KAFKA_LISTENER_NAME_INSIDE_SSL_CLIENT_AUTH', 'listener.name.inside.ssl.client.auth'],
  ])('ignores %s, as Kafka does', async (variable, setting) => {
    const kafka = kraftService(9092, {
      ...outside('SASL_SSL'),
      ...KEY_STORE,
      KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
      [variable]: 'required',
    })
    const problem = `${variable}: ${setting} has no effect`

    await expect(plan({ kafka })).rejects.toThrow(new RegExp(`${problem}.*--lenient`))

    const [broker] = (await plan({ kafka }, {}, { lenient: true })).servers
    expect(broker?.properties).not.toHaveProperty([setting])
    expect(broker?.notes).toContainEqual({
      level: 'warning',
      text: expect.stringContaining(problem),
    })
  })

  it('turns the audience off only for the listener that accepts unsigned tokens', async () => {
    const [broker] = (await plan({ kafka: kraftService(9092, OAUTH) }, {}, { lenient: true }))
      .servers

    expect(broker?.properties).toMatchObject({
      'sasl.oauthbearer.expected.audience': 'shop',
      'listener.name.outside.oauthbearer.sasl.oauthbearer.expected.audience': '',
    })
    expect(broker?.notes).toContainEqual({
      level: 'warning',
      text: expect.stringMatching(/unsigned tokens.*Starting without it/),
    })
  })

  it("ignores a worker's misspelled restriction", async () => {
    const connect = restService('connect', { CONNECT_SECURITY_PROTOCOLL: 'SSL' })
    const services = { kafka: kraftService(9092), connect }

    await expect(plan(services)).rejects.toThrow(/security.protocoll has no effect.*--lenient/)

    const { servers } = await plan(services, {}, { lenient: true })
    expect(servers[1]?.properties).not.toHaveProperty(['security.protocoll'])
  })

  it('does not accept a setting that Kafka would enforce', async () => {
    const kafka = kraftService(9092, KERBEROS)

    await expect(plan({ kafka }, {}, { lenient: true })).rejects.toThrow('Krb5LoginModule')
  })
})
