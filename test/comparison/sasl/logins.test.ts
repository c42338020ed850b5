// Four clients log in to Apache Kafka with each mechanism, and their results are recorded
// (KAFKETTE_RECORD=1). The Java client and librdkafka must get the same results from Kafkette;
// test/wire/sasl.test.ts checks that for the Node clients. Needs confluent-kafka for python3.
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { kafketteDistribution } from '../../../launch/process/distribution.ts'
import { LaunchedProcess, type Command } from '../../../launch/process/launched-process.ts'
import {
  javaAccess,
  librdkafkaAccess,
  type ClientAccess,
} from '../../../fixture/security/client-access.ts'
import { OAUTH_MODULE } from '../../support/client/oauth-tokens.ts'
import { findKafka } from '../find-kafka.ts'
import { loginsFor, normalize, type Login, type Outcomes } from './logins.ts'
import { logInWithNode } from './node-logins.ts'
import { recording } from './recording.ts'
import { startSecuredBroker, startSecuredKafka, type SecuredBroker } from './secured-broker.ts'

const kafka = await findKafka()
const hasPython = spawnSync('python3', ['-c', 'import confluent_kafka']).status === 0
const isRunnable = kafka !== null && hasPython
if (!isRunnable) {
  const message = 'The login comparison needs Java, Maven, and confluent-kafka for python3'
  if (process.env.CI === 'true') throw new Error(message)
  console.warn(`Skipped: ${message}`)
}

function accessOf({ tls, sasl }: Login): ClientAccess {
  const { ca = null, cert, key } = tls ?? {}
  return {
    ca,
    certificate: cert === undefined || key === undefined ? null : { cert, key },
    login:
      sasl === undefined
        ? null
        : 'token' in sasl
          ? { ...sasl, username: 'alice', token: () => sasl.token }
          : sasl,
  }
}

function javaConfig(login: Login, { directory }: SecuredBroker): object {
  const { sasl, isValid } = login
  const config = {
    ...javaAccess(accessOf(login)),
    // The client retries a closed connection until the timeout.
    ...(sasl === undefined &&
      !isValid && { 'request.timeout.ms': '3000', 'default.api.timeout.ms': '3000' }),
  }
  if (sasl === undefined || !('token' in sasl)) return config
  const file = join(directory, `token-${isValid}`)
  writeFileSync(file, sasl.token)
  return {
    ...config,
    // The client caches logins by JAAS config, so each token needs its own.
    'sasl.jaas.config': `${OAUTH_MODULE} required file="${file}";`,
    'sasl.login.callback.handler.class': OAUTH_MODULE.replace('Module', 'CallbackHandler'),
    'sasl.oauthbearer.token.endpoint.url': pathToFileURL(file).href,
  }
}

function librdkafkaConfig(login: Login): object {
  const { sasl } = login
  if (sasl === undefined || !('token' in sasl)) return librdkafkaAccess(accessOf(login))
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': sasl.mechanism,
    token: sasl.token,
  }
}

describe.skipIf(!isRunnable)('logins', () => {
  let brokers: readonly SecuredBroker[] = []

  beforeAll(async () => {
    brokers = await Promise.all([
      startSecuredKafka(kafka!),
      startSecuredBroker(() => kafketteDistribution()),
    ])
  })

  afterAll(() => Promise.all(brokers.map((broker) => broker[Symbol.asyncDispose]())))

  /** Runs all logins on both brokers in one process, and returns the outcomes by broker. */
  async function run(command: Command, configOf: typeof javaConfig): Promise<Outcomes[]> {
    const logins = brokers.map(loginsFor)
    const configs = brokers.flatMap((broker, index) =>
      Object.entries(logins[index]!).map(([name, login]) => [
        `${index} ${name}`,
        { 'bootstrap.servers': `127.0.0.1:${login.port}`, ...configOf(login, broker) },
      ]),
    )
    await using client = new LaunchedProcess(command)
    client.child.stdin.end(JSON.stringify(Object.fromEntries(configs)))
    await client.succeeded()
    const outcomes = JSON.parse(client.stdout) as Outcomes
    return logins.map((each, index) => {
      const own = Object.keys(each).map((name) => [name, outcomes[`${index} ${name}`]])
      return normalize(each, Object.fromEntries(own) as Outcomes)
    })
  }

  it('have the same results with Apache Kafka and Kafkette', async () => {
    const path = (name: string): string => join(import.meta.dirname, name)
    const logins = loginsFor(brokers[0]!)
    const kafkajs = await logInWithNode('kafkajs', logins)
    const platformatic = await logInWithNode('platformatic', logins)
    const [java, librdkafka] = await Promise.all([
      run(kafka!.javaCommand(path('Logins.java'), 'off'), javaConfig),
      run(['python3', path('logins.py')], librdkafkaConfig),
    ])
    const ofKafka = { kafkajs, platformatic, java: java[0]!, librdkafka: librdkafka[0]! }
    expect(ofKafka).toEqual(recording('logins', ofKafka))
    expect({ ...ofKafka, java: java[1], librdkafka: librdkafka[1] }).toEqual(ofKafka)
    const valid = Object.keys(logins).filter((name) => logins[name]?.isValid)
    for (const outcomes of Object.values(ofKafka)) {
      expect(Object.keys(outcomes).filter((name) => outcomes[name] === 'ok')).toEqual(valid)
    }
  })
})
