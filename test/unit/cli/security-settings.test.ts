// No source of configuration may drop a setting whose absence leaves a check off.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startCommand } from '../../../cli/commands/start.ts'
import { readToken, readUsers } from '../../../cli/secret-input.ts'
import { loadServerSettings } from '../../../cli/server/server-properties.ts'
import { readStartVariables } from '../../../cli/start/start-variables.ts'
import { rejectImageVariables } from '../../../cli/unread-variables.ts'
import { parseRestConfig } from '../../../connect/config/worker-config.ts'
import { findUnusedRestrictions } from '../../../connect/config/worker-restrictions.ts'
import { BasicAuth } from '../../../connect/rest/basic-auth.ts'
import { clientSettings } from '../../../connect/mirror/client-settings.ts'
import { findUnusedSettings } from '../../../connect/mirror/maker/unused-settings.ts'
import { parseRegistryConfig } from '../../../platform/registry/registry-config.ts'
import { parsePropertiesText, parsePropertyEntries } from '../../../src/base/properties-text.ts'
import { mergeSettings, REST_RESTRICTIONS } from '../../../src/base/restrictions.ts'
import { parseClientConfig } from '../../../src/client/index.ts'

type Warn = (message: string) => void

/** Each list has one case per line, and a case has settings that are separated by spaces. */
interface Source {
  readonly load: (settings: string, warn: Warn) => unknown
  readonly rejected: string
  readonly warned?: string
  readonly accepted: string
}

const parse = (settings: string) => parsePropertiesText(settings.replaceAll(' ', '\n'))
const NODE =
  'listeners=C://:1,P://:2,MY_SSL://:3 listener.security.protocol.map=C:SSL,P:PLAINTEXT,MY_SSL:SSL,SSL:SSL,OTHER:SSL'

const SOURCES: Record<string, Source> = {
  'server.properties': {
    load: (text, warn) =>
      loadServerSettings({ file: devNull, env: {}, overrides: `${NODE} ${text}`.split(' ') }, warn),
    rejected: `
      listener.name.C.ssl.client.auth=required
      listener.name.cc.ssl.client.auth=required
      listener.name.ssl.ssl.client.auth=required
      listener.name.p.ssl.client.auth=required
      listener.name.c.plain.ssl.client.auth=required
      listener.name.c.client.auth=required
      listeners=SASL_SSL://:1 listener.security.protocol.map=SASL_SSL:SASL_SSL,SSL:SSL ssl.client.auth=required
      "ssl.client.auth"="required"
      KAFKA_SSL_CLIENT_AUTH=required
      listener.c.ssl.client.auth=required
      ssl.client.authentication=required
      SSL_CLIENT_AUTH=required
      tls.client.auth=true
      authorizer.class=a.B
      authorizer.name.class=a.B
      authoriser.class.name=a.B
      listener.name.c.authorizer.class.name=a.B
      listener.name.c.sasl.enabled.mechanisms=PLAIN
      listener.name.C.ssl.truststore.location=ca.pem
      listener.name.p.security.protocol=SSL
      security.protocol=SASL_SSL
      listener=SSL://:1
      ssl.truststore.path=ca.pem
      sasl.oauthbearer.jwks.url=file:keys
      sasl.oauthbearer.expected.isuer=me
      connection.max.reauth.ms=1000
      allow.everyone.if.no.acl.found=true allow.everyone.if.no.acls.found=false`,
    warned: `
      security.protocol=SSL
      sasl.mechanism=PLAIN
      ssl.client.authentication=none
      ssl.client.authentication=required ssl.client.auth=required
      listener.name.other.ssl.client.auth=required
      confluent.metadata.server.ssl.client.authentication=REQUIRED
      cruise.control.metrics.reporter.ssl.truststore.location=ca.pem
      super.user=User:a
      super.users=User:a
      allow.everyone.if.no.acl.found=false
      sasl.enabled.mechanisms=PLAIN
      listeners=P://:2 ssl.client.auth=required
      listeners=P://:2 ssl.keystore.location=key.pem
      listener.name.p.ssl.keystore.location=key.pem
      listener.name.c.plain.sasl.jaas.config=x
      ;ssl.client.auth=required
      ssl.client.auth=required ssl.client.auth=none
      ssl.client.auth=required ssl.client.auth=requested
      authorizer.class.name=a.B authorizer.class.name=`,
    accepted: `
      listener.name.c.ssl.client.auth=required
      listeners=C://:1,SASL_SSL://:2 ssl.client.auth=required
      ssl.client.auth=none ssl.client.auth=required
      listener.security.protocol.map=C:SSL,ALL_LISTENERS:SSL`,
  },
  'the variables of server': {
    load: (text, warn) =>
      loadServerSettings({ file: devNull, env: parse(text), overrides: NODE.split(' ') }, warn),
    rejected: `
      KAFKA_LISTENER_NAME_MY_SSL_SSL_CLIENT_AUTH=required
      KAFKA_CFG_AUTHORIZER_CLASS_NAME=a.B`,
    warned: `
      KAFKETTE_USERS=a:b
      KAFKETTE_CONTROL_TOKEN=t
      KAFKETTE_TLS=true`,
    accepted: 'KAFKETTE_TLS=false KAFKA_LISTENER_NAME_MY__SSL_SSL_CLIENT_AUTH=required',
  },
  'the variables of start': {
    load: (text, warn) => [
      readStartVariables(parse(text), false, warn),
      readUsers({}, parse(text)),
      readToken({}, parse(text)),
    ],
    rejected: `
      KAFKA_AUTHORIZER_CLASS=a.B
      KAFKA_SSL_CLIENT_AUTHENTICATION=required
      KAFKA_LISTENERS=SSL://:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_PLAINTEXT,B:PLAINTEXT
      KAFKETTE_USER=a:b
      KAFKETTE_TOKEN=t
      KAFKETTE_CONTROL_TOKN=t`,
    warned: `
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
      KAFKA_CLIENT_AUTH_TOKEN=abc
      KAFKA_SASL_USERNAME=a`,
    accepted: 'KAFKETTE_USER=a KAFKETTE_USERS=a:b KAFKETTE_CONTROL_URL=u',
  },
  'the variables of start --tls mutual with a command': {
    load: (text, warn) => readStartVariables(parse(text), true, warn, { tls: 'mutual' }),
    rejected: 'KAFKA_AUTHORIZER_CLASS_NAME=a.B',
    warned: 'KAFKA_SSL_CLIENT_AUTH=required',
    accepted: 'KAFKA_SECURITY_PROTOCOL=SSL KAFKA_SSL_REJECT_UNAUTHORIZED=true',
  },
  "the variables of Confluent's Connect image": {
    load: (text) =>
      rejectImageVariables(parse(text), 'CONNECT_', { listeners: 'https://:1' }, REST_RESTRICTIONS),
    rejected: `
      CONNECT_REST_EXTENSION_CLASSES=a.B
      CONNECT_LISTENERS_HTTPS_SSL_CLIENT_AUTH=required`,
    accepted: 'CONNECT_LISTENERS=https://:1 CONNECT_SSL_CLIENT_AUTH=none CONNECT_TIMEOUT=5',
  },
  'a client': {
    load: (text) => parseClientConfig('admin', parse(`bootstrap.servers=a:1 ${text}`)),
    rejected: `
      security.protocl=SSL
      securityProtocol=SASL_SSL
      producer.security.protocol=SSL
      security.protocol=SSL ssl.trustore.location=ca.pem`,
    accepted: `
      security.protocol=SSL producer.security.protocol=SSL ssl.client.auth=required
      schema.registry.ssl.truststore.location=ca.pem`,
  },
  'a Connect worker': {
    load: (text, warn) => findUnusedRestrictions(parseRestConfig(parse(text)).properties).map(warn),
    rejected: `
      rest.extension.class=a.B
      authentication.method=BASIC
      listener=https://:8443
      listeners.https.ssl.client.auht=required
      listeners.ssl.client.auth=required
      ssl.client.authentication=REQUIRED
      admin.ssl.client.auth=required
      connector.client.config.overide.policy=None
      security.protocl=SSL
      producer.override.security.protocol=SSL`,
    warned: `
      listeners.https.ssl.client.auth=required
      listeners=https://:1,http://:2 ssl.client.auth=required
      listeners.https.ssl.keystore.location=key.pem
      producer.sasl.jaas.config=x`,
    accepted: `
      listeners=https://:1 rest.advertised.listener=https listeners.https.ssl.client.auth=required
      admin.security.protocol=SSL admin.ssl.truststore.location=ca.pem admin.listeners=https://:1
      value.converter.schema.registry.ssl.truststore.location=ca.pem`,
  },
  'mm2.properties': {
    load: (text, warn) =>
      findUnusedSettings(
        parse(`clusters=A,B A->B.enabled=true dedicated.mode.enable.internal.rest=true ${text}`),
      ).map(({ message }) => warn(message)),
    rejected: `
      A.security.protocl=SSL
      a.security.protocol=SSL
      A->B.security.protocol=SSL
      source.cluster.security.protocol=SSL
      A.ssl.client.auth=required
      listeners.https.ssl.client.authentication=required
      rest.extension.classes=a.B`,
    warned: `
      C.bootstrap.servers=c:1 C.security.protocol=SSL
      security.protocol=SSL A->B.security.protocol=SSL
      ssl.client.auth=required
      A.sasl.jaas.config=x`,
    accepted: `
      A.security.protocol=SSL B.producer.security.protocol=SSL A->B.source.consumer.security.protocol=SSL
      listeners=https://:1 rest.advertised.listener=https ssl.client.auth=required`,
  },
  'a mirror connector': {
    load: (text) =>
      parseClientConfig(
        'admin',
        clientSettings(parse(`source.cluster.bootstrap.servers=a:1 ${text}`), 'source', 'admin'),
      ),
    rejected: 'source.cluster.security.protocl=SSL',
    accepted: 'source.cluster.security.protocol=SSL',
  },
  'the registry': {
    load: (text, warn) =>
      parseRegistryConfig(parse(`kafkastore.bootstrap.servers=a:1 ${text}`), warn),
    rejected: `
      authentification.method=BASIC
      auth.method=BASIC
      listener=https://:8081
      listener.name.https.ssl.client.authentication=REQUIRED
      ssl.truststore.locaton=ca.pem
      security.protocol=SSL
      kafkastore.security.protocl=SSL
      kafkastore.bootstrap.servers=SSL://a:1`,
    warned: `
      ssl.client.authentication=REQUIRED
      ssl.client.auth=true
      ssl.keystore.location=key.pem
      listeners=https://:1,http://:2 ssl.client.auth=true
      listeners=https://:1 ssl.client.auth=true ssl.client.authentication=NONE
      authentication.realm=r
      authentication.roles=admin
      kafkastore.sasl.jaas.config=x`,
    accepted: `
      listeners=https://:1 ssl.client.authentication=REQUIRED ssl.truststore.location=ca.pem
      ssl.client.auth=false authentication.method=BASIC authentication.realm=r
      kafkastore.bootstrap.servers=SSL://a:1 kafkastore.security.protocol=SSL`,
  },
}

describe.each(Object.entries(SOURCES))('%s', (_, { load, rejected, warned = '', accepted }) => {
  const casesOf = (text: string): string[] => text.match(/\S.*/g) ?? []
  const warningsOf = async (settings: string): Promise<readonly string[]> => {
    const warnings: string[] = []
    await load(settings, (message) => warnings.push(message))
    return warnings
  }

  it.each(casesOf(rejected))('rejects %s', async (settings) => {
    await expect(warningsOf(settings)).rejects.toThrow('would weaken security')
  })

  it.each(casesOf(warned))('warns of %s', async (settings) => {
    expect((await warningsOf(settings)).join()).toContain(
      Object.keys(parse(settings)).find((name) => name !== 'listeners'),
    )
  })

  it.each(casesOf(accepted))('accepts %s', async (settings) => {
    expect(await warningsOf(settings)).toEqual([])
  })
})

describe('a properties file', () => {
  const read = (text: string) =>
    mergeSettings(parsePropertyEntries(text), REST_RESTRICTIONS, expect.unreachable)

  it.each([
    'export CONNECT_SSL_CLIENT_AUTH=required',
    '- ssl.client.auth=required',
    'CONNECT_SSL_CLIENT_AUTH: "required"',
    '“ssl.client.auth” = “required”',
    'ssl.client.auth＝required',
    'client.id=a ssl.client.auth=required',
    'plugin.path=C:\\plugins\\\nssl.client.auth=required',
    'client.id=a\\\nlisteners=https://:8443',
  ])('must not hide a restriction in %j', (text) => {
    expect(() => read(text)).toThrow('on a line of its own')
  })

  it.each([
    '// ssl.client.auth=required',
    'client.id=a ssl.client.auth=none',
    'ssl.client.auth=required\nexport CONNECT_SSL_CLIENT_AUTH=required',
    'sasl.jaas.config=Module required ssl.client.auth="required";',
  ])('may have %j', (text) => {
    expect(read(text)).toEqual(parsePropertiesText(text))
  })
})

it.each(['--acls', '--user-file', '--set-file'])('start rejects a second %s', (flag) => {
  expect(() => startCommand().parseOptions([flag, 'a', flag, 'b'])).toThrow('more than once')
})

it("rejects Connect's empty password file, and skips one that is commented out", () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text)
    return join(directory, name)
  }
  const [old, empty] = [write('old', 'a=b'), write('empty', '# a=b')]
  const options = `// file="${old}"\n /* file="${old}" */ file="${empty}"`
  const jaas = write('jaas', `KafkaConnect { PropertyFileLoginModule required ${options}; };`)
  const env = { KAFKA_OPTS: `-Djava.security.auth.login.config="${jaas}"` }
  expect(() => BasicAuth.fromEnvironment(env)).toThrow('has no users')
})
