import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Distribution } from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import type { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { HOST, serverProperties } from '../../../fixture/launch/process/properties.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { jaasLine } from '../../support/client/sasl-properties.ts'
import { CLUSTER_ID } from '../../support/process/server-files.ts'

export const STORE_PASSWORD = 'store-secret'
export const KEY_PASSWORD = 'key-secret'
export const SESSION_MS = 1500

/** SHORT has SASL sessions of `SESSION_MS`, and MUTUAL requires a client certificate. */
const PROTOCOLS = {
  PLAINTEXT: 'PLAINTEXT',
  CONTROLLER: 'SASL_PLAINTEXT',
  SASL: 'SASL_PLAINTEXT',
  SHORT: 'SASL_PLAINTEXT',
  SECURE: 'SASL_SSL',
  MUTUAL: 'SSL',
}

export type ListenerName = keyof typeof PROTOCOLS

export interface SecuredKafka {
  readonly process: LaunchedProcess
  readonly servers: Readonly<Record<ListenerName, string>>
}

/**
 * Creates broker.{p12,pem}, client.{jks,p12,pem} and trust.{jks,p12} in `directory`. The broker has
 * an EC key, and the client an RSA key.
 */
export async function createStores(directory: string): Promise<void> {
  const keytool = (line: string) =>
    promisify(execFile)('keytool', [...line.split(' '), '-noprompt'], { cwd: directory })
  const store = (file: string): string =>
    `-keystore ${file} -storetype ${file.endsWith('jks') ? 'JKS' : 'PKCS12'} -storepass ${STORE_PASSWORD}`
  const broker = async (): Promise<void> => {
    await keytool(
      `-genkeypair -keyalg EC -dname CN=broker -ext SAN=ip:${HOST} ${store('broker.p12')}`,
    )
    await keytool(`-exportcert -rfc -file broker.pem ${store('broker.p12')}`)
    await keytool(`-importcert -file broker.pem ${store('trust.jks')}`)
    await keytool(`-importcert -file broker.pem ${store('trust.p12')}`)
  }
  const client = async (): Promise<void> => {
    await keytool(`-genkeypair -keyalg RSA -dname CN=client ${store('client.p12')}`)
    await keytool(`-exportcert -rfc -file client.pem ${store('client.p12')}`)
    await keytool(
      `-importkeystore -srckeystore client.p12 -srcstorepass ${STORE_PASSWORD} -srcalias mykey ` +
        `-destkeystore client.jks -deststoretype JKS -deststorepass ${STORE_PASSWORD} -destkeypass ${KEY_PASSWORD}`,
    )
  }
  await Promise.all([broker(), client()])
}

/** Starts one node with the stores of `createStores`. Its PLAIN user is `alice`. */
export async function startSecuredKafka(
  distribution: Distribution,
  directory: string,
): Promise<SecuredKafka> {
  const names = Object.keys(PROTOCOLS) as ListenerName[]
  const ports = {} as Record<ListenerName, number>
  for (const name of names) ports[name] = await findFreePort(HOST)
  const logDir = join(directory, 'data')
  const node = { id: 1, port: ports.PLAINTEXT, controllerPort: ports.CONTROLLER }
  const voters = [{ id: 1, port: ports.CONTROLLER }]
  const logins = ['controller', 'sasl', 'short', 'secure'].flatMap((name) =>
    Object.entries({
      plain: jaasLine('PLAIN', 'username=alice password=secret user_alice=secret'),
      'scram-sha-256': jaasLine('SCRAM-SHA-256'),
      'scram-sha-512': jaasLine('SCRAM-SHA-512'),
      oauthbearer: jaasLine('OAUTHBEARER', 'unsecuredLoginStringClaim_sub=broker'),
    }).map(([mechanism, line]) => [`listener.name.${name}.${mechanism}.sasl.jaas.config`, line]),
  )
  const properties = {
    ...serverProperties({ ...node, logDirs: [logDir] }, { brokers: 1, voters }),
    ...(Object.fromEntries(logins) as Record<string, string>),
    listeners: names.map((name) => `${name}://${HOST}:${ports[name]}`).join(),
    'listener.security.protocol.map': names.map((name) => `${name}:${PROTOCOLS[name]}`).join(),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.short.connections.max.reauth.ms': `${SESSION_MS}`,
    'listener.name.mutual.ssl.client.auth': 'required',
    'ssl.keystore.location': join(directory, 'broker.p12'),
    'ssl.keystore.password': STORE_PASSWORD,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(directory, 'client.pem'),
    'offsets.topic.num.partitions': '1',
  }
  const server = new KafkaServer({
    ...node,
    distribution,
    clusterId: CLUSTER_ID,
    logDir,
    properties,
  })
  await server.format()
  const process = server.launch()
  try {
    const isReady = async () => (await server.liveBrokerIds()).length === 1
    await process.waitUntil('start', isReady, { intervalMs: 100, timeoutMs: 120_000 })
  } catch (error) {
    await process.stop('SIGKILL')
    throw error
  }
  const servers = Object.fromEntries(names.map((name) => [name, `${HOST}:${ports[name]}`]))
  return { process, servers: servers as SecuredKafka['servers'] }
}
