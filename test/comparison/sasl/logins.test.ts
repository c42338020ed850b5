// Kafkette must respond to SASL exchanges, and to the logins of four clients with each mechanism, as
// Apache Kafka does. Apache Kafka's side is recorded. Needs confluent-kafka for python3.
// @module-tag core
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { LaunchedProcess, type Command } from '../../../fixture/launch/process/launched-process.ts'
import {
  javaAccess,
  librdkafkaAccess,
  type ClientAccess,
} from '../../../fixture/security/client-access.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { OAUTH_MODULE } from '../../support/client/oauth-tokens.ts'
import { findKafka } from '../find-kafka.ts'
import { holdAll } from './conversations.ts'
import { loginsFor, normalize, type Login, type Outcomes } from './logins.ts'
import { logInWithNode } from './node-logins.ts'
import { exchanges, loginResults } from './recordings.ts'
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

/** Runs all logins in one process. */
async function logInWith(
  command: Command,
  configOf: typeof javaConfig,
  broker: SecuredBroker,
): Promise<Outcomes> {
  const logins = loginsFor(broker)
  const configs = Object.entries(logins).map(([name, login]) => [
    name,
    { 'bootstrap.servers': `127.0.0.1:${login.port}`, ...configOf(login, broker) },
  ])
  await using client = new LaunchedProcess(command)
  client.child.stdin.end(JSON.stringify(Object.fromEntries(configs)))
  await client.succeeded()
  const outcomes = JSON.parse(client.stdout) as Outcomes
  return normalize(
    logins,
    Object.fromEntries(Object.keys(logins).map((name) => [name, outcomes[name]!])),
  )
}

async function logInWithEachClient(broker: SecuredBroker): Promise<Record<string, Outcomes>> {
  const path = (name: string): string => join(import.meta.dirname, name)
  const kafkajs = await logInWithNode('kafkajs', loginsFor(broker))
  const platformatic = await logInWithNode('platformatic', loginsFor(broker))
  const [java, librdkafka] = await Promise.all([
    logInWith(kafka!.javaCommand(path('Logins.java'), 'off'), javaConfig, broker),
    logInWith(['python3', path('logins.py')], librdkafkaConfig, broker),
  ])
  return { kafkajs, platformatic, java, librdkafka }
}

describe.skipIf(!isRunnable)('Apache Kafka and Kafkette', () => {
  let ours: SecuredBroker
  let started: Promise<SecuredBroker> | undefined
  const theirs = () => (started ??= startSecuredKafka(kafka!))

  beforeAll(async () => {
    ours = await startSecuredBroker(() => kafketteDistribution(currentMain()))
  })

  afterAll(async () => {
    await ours[Symbol.asyncDispose]()
    await (await started)?.[Symbol.asyncDispose]()
  })

  it('respond alike to SASL exchanges', async () => {
    const expected = await exchanges.replay(async () => holdAll(await theirs()))
    expect(await holdAll(ours)).toEqual(expected)
  })

  it('accept and reject the same logins', async () => {
    const expected = await loginResults.replay(async () => logInWithEachClient(await theirs()))
    expect(await logInWithEachClient(ours)).toEqual(expected)
    const logins = loginsFor(ours)
    const valid = Object.keys(logins).filter((name) => logins[name]?.isValid)
    for (const outcomes of Object.values(expected)) {
      const accepted = Object.keys(outcomes).filter((name) => outcomes[name] === 'ok')
      expect(accepted.sort()).toEqual(valid.toSorted())
    }
  })
})
