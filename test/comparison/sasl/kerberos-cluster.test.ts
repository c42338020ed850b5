// Kafkette's nodes, workers and Compose projects with a real KDC, also when that KDC fails.
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { writeProperties } from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { createClient, type Properties } from '../../../src/client/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { jaasLine, saslProperties } from '../../support/client/sasl-properties.ts'
import { kraftService, projectFolder } from '../../support/compose/project-folder.ts'
import { eventually } from '../../support/eventually.ts'
import { kafkette, kafketteWith } from '../../support/process/cli-process.ts'
import { ONE_REPLICA, valuesUntil } from '../../support/process/mirror-files.ts'
import { format, ServerFolder } from '../../support/process/server-files.ts'
import { hasKerberos, Kdc, SERVICE } from './kdc.ts'

const GSSAPI = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.kerberos.service.name': 'kafka' }
let kdc: Kdc

/** The login names its krb5.conf, because this process has none. */
const loginOf = (realm: Kdc, principal: string, conf = realm.conf): string =>
  realm.login(principal).replace(';', ` krb5Conf="${conf}";`)

function adminOf(bootstrapServers: string, login: string) {
  const properties = { ...GSSAPI, 'sasl.jaas.config': login }
  const client = createClient({ bootstrapServers, properties, ports: realPorts() })
  onTestFinished(() => client.close())
  return client.admin()
}

/** Resolves with the number of brokers, or with the error. */
function logIn(servers: string, login: string): Promise<number | string> {
  return adminOf(servers, login)
    .describeCluster()
    .then(({ brokers }) => brokers.length, messageOf)
}

async function startKerberized(login: string): Promise<Cluster> {
  const k = await startCluster({
    brokers: 1,
    topics: { lines: {} },
    security: { users: { bob: 'secret' } },
    properties: {
      'listener.name.clients.sasl.enabled.mechanisms': 'GSSAPI,PLAIN',
      'listener.name.clients.gssapi.sasl.jaas.config': login,
      'sasl.kerberos.service.name': 'kafka',
    },
  })
  onTestFinished(() => k.stop())
  return k
}

function jvmOptions(section: string, ...modules: string[]): NodeJS.ProcessEnv {
  const path = kdc.path(`${section}.conf`)
  writeFileSync(path, `${section} {\n${modules.join('\n')}\n};\n`)
  return {
    KAFKA_OPTS: `-Djava.security.krb5.conf=${kdc.conf} -Djava.security.auth.login.config=${path}`,
  }
}

describe.skipIf(!hasKerberos())('Kerberos', () => {
  beforeAll(async () => {
    kdc = await Kdc.start('EXAMPLE.TEST', [SERVICE, 'alice'])
    vi.stubEnv('KRB5RCACHEDIR', kdc.env.KRB5RCACHEDIR)
    return async () => {
      vi.unstubAllEnvs()
      await kdc[Symbol.asyncDispose]()
    }
  })

  it('secures a quorum and replication with the JAAS file of several mechanisms', async () => {
    using folder = new ServerFolder()
    const files = await folder.combined(2, {
      'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.enabled.mechanisms': 'GSSAPI,PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'sasl.kerberos.service.name': 'kafka',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:kafka;User:alice',
      'broker.session.timeout.ms': '9000',
      'min.insync.replicas': '2',
    })
    const others = [jaasLine('PLAIN', 'user_alice=secret'), jaasLine('OAUTHBEARER')]
    const env = jvmOptions('KafkaServer', kdc.login(SERVICE), ...others)
    for (const file of files) await format(file)
    await using first = kafketteWith(env, 'server', files[0]!.path)
    await using second = kafketteWith(env, 'server', files[1]!.path)
    for (const server of [first, second]) await server.text(/Kafka Server started/)

    const bootstrapServers = `localhost:${files[0]!.port}`
    const login = loginOf(kdc, 'alice')
    await eventually(async () => expect(await logIn(bootstrapServers, login)).toBe(2))
    await adminOf(bootstrapServers, login).createTopics([
      { name: 't', partitions: 1, replicationFactor: 2 },
    ])
    for (const properties of [
      { ...GSSAPI, 'sasl.jaas.config': login },
      saslProperties('PLAIN', 'username=alice password=secret'),
    ]) {
      const client = createClient({ bootstrapServers, properties, ports: realPorts() })
      onTestFinished(() => client.close())
      await client.producer({ acks: 'all' }).send({ topic: 't', value: Buffer.from('a') })
    }
    expect(first.output + second.output).not.toMatch(/authentication.failed|GSSAPI logins/)
  })

  it('keeps two realms in one process apart, and leaves the environment alone', async () => {
    await using other = await Kdc.start('OTHER.TEST', [SERVICE, 'carol'])
    const environment = { ...process.env }
    const a = await startKerberized(loginOf(kdc, SERVICE))
    const b = await startKerberized(loginOf(other, SERVICE))

    expect(await logIn(a.bootstrapServers, loginOf(kdc, 'alice'))).toBe(1)
    expect(await logIn(b.bootstrapServers, loginOf(other, 'carol'))).toBe(1)
    expect(await logIn(a.bootstrapServers, loginOf(other, 'carol'))).toContain(
      'invalid credentials',
    )
    expect({ ...process.env }).toEqual(environment)
  })

  it('rejects a principal that no rule maps, and a ticket for a key that the keytab lacks', async () => {
    await using realm = await Kdc.start('KEYS.TEST', [SERVICE, 'alice', 'bob'])
    realm.add('a/b/c')
    const k = await startKerberized(loginOf(realm, SERVICE))
    expect(await logIn(k.bootstrapServers, loginOf(realm, 'a/b/c'))).toContain(
      'invalid credentials',
    )

    realm.admin(`cpw -randkey ${SERVICE}`)
    expect(await logIn(k.bootstrapServers, loginOf(realm, 'alice'))).toContain(
      'invalid credentials',
    )
    realm.admin(`ktadd -k ${realm.keytab(SERVICE)} ${SERVICE}`)
    expect(await logIn(k.bootstrapServers, loginOf(realm, 'bob'))).toBe(1)
  })

  it('serves other logins while a KDC does not respond', async () => {
    const sockets: Socket[] = []
    const silent = createServer((socket) => sockets.push(socket))
    onTestFinished(() => {
      silent.close()
      for (const socket of sockets) socket.destroy()
    })
    await once(silent.listen(0, '127.0.0.1'), 'listening')
    const conf = kdc.confWithPort((silent.address() as AddressInfo).port)
    const k = await startKerberized(loginOf(kdc, SERVICE, conf))

    const waiting = logIn(k.bootstrapServers, loginOf(kdc, 'alice', conf))
    await once(silent, 'connection')
    const other = logIn(k.bootstrapServers, loginOf(kdc, 'alice'))
    expect(await Promise.race([waiting, other])).toBe(1)
    expect(sockets).toHaveLength(1)
  })

  it('replaces an expired ticket, and retries while the KDC is down', async () => {
    kdc.add('brief', '-maxlife "3 seconds"')
    const k = await startKerberized(loginOf(kdc, SERVICE))
    const login = loginOf(kdc, 'brief')
    expect(await logIn(k.bootstrapServers, login)).toBe(1)

    await kdc.stop()
    const failures: string[] = []
    const events = {
      emit: (_: string, fields: object) => void failures.push(JSON.stringify(fields)),
    }
    const properties = { ...GSSAPI, 'sasl.jaas.config': login }
    const ports = { ...realPorts(), events }
    const expiresAtMs = Date.now() + 4000
    await eventually(() => expect(Date.now()).toBeGreaterThan(expiresAtMs))
    const client = createClient({ bootstrapServers: k.bootstrapServers, properties, ports })
    onTestFinished(() => client.close())
    const described = client.admin().describeCluster()
    try {
      await eventually(() => expect(failures.join()).toContain('Cannot contact any KDC'))
    } finally {
      await kdc.resume()
    }
    expect((await described).brokers).toHaveLength(1)
  })

  it("runs a worker and MirrorMaker with a JAAS file's KafkaClient entry", async () => {
    const source = await startKerberized(loginOf(kdc, SERVICE))
    const target = await startKerberized(loginOf(kdc, SERVICE))
    const env = jvmOptions('KafkaClient', kdc.login('alice'))
    const prefixed = (prefix: string): Properties =>
      Object.fromEntries(Object.entries(GSSAPI).map(([name, value]) => [prefix + name, value]))
    const file = (name: string, properties: Properties) =>
      writeProperties(kdc.path(name), properties)
    writeFileSync(kdc.path('in.txt'), 'hello\n')

    const worker = file('worker.properties', {
      ...GSSAPI,
      ...prefixed('producer.'),
      'bootstrap.servers': source.bootstrapServers,
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'offset.storage.file.filename': kdc.path('offsets'),
      listeners: `http://127.0.0.1:${await findFreePort()}`,
    })
    const connector = {
      name: 'in',
      'connector.class': 'FileStreamSource',
      topic: 'lines',
      file: kdc.path('in.txt'),
    }
    await using _worker = kafketteWith(
      env,
      'connect-standalone',
      worker,
      file('in.properties', connector),
    )
    expect(await valuesUntil(source, 'lines', 'hello')).toEqual(['hello'])

    const flows = file('mm2.properties', {
      ...ONE_REPLICA,
      ...GSSAPI,
      clusters: 'a,b',
      'a.bootstrap.servers': source.bootstrapServers,
      'b.bootstrap.servers': target.bootstrapServers,
      'a->b.enabled': 'true',
    })
    await using _mirror = kafketteWith(env, 'connect-mirror-maker', flows)
    expect(await valuesUntil(target, 'a.lines', 'hello')).toEqual(['hello'])
  })

  it('reads the keytab and krb5.conf that a Compose file mounts', async () => {
    const port = await findFreePort()
    const environment = {
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
        'INSIDE:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_SASL_KERBEROS_SERVICE_NAME: 'kafka',
      KAFKA_OPTS:
        '-Djava.security.auth.login.config=/secrets/jaas -Djava.security.krb5.conf=/secrets/krb5',
    }
    const kafka = kraftService(port, environment, { volumes: ['./secrets:/secrets'] })
    const folder = projectFolder({
      'compose.yaml': { services: { kafka } },
      'secrets/jaas': `KafkaServer { ${kdc.login(SERVICE, '/secrets/keytab')} };`,
      'secrets/krb5': readFileSync(kdc.conf, 'utf8'),
    })
    writeFileSync(`${folder}/secrets/keytab`, readFileSync(kdc.keytab(SERVICE)))

    await using compose = kafkette('compose', '-f', `${folder}/compose.yaml`, '--json')
    await compose.text(/bootstrapServers/)
    expect(await logIn(`localhost:${port}`, loginOf(kdc, 'alice'))).toBe(1)
    await compose.stop()
  })
})
