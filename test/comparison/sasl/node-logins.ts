import { Admin } from '@platformatic/kafka'
import { Kafka, type SASLOptions } from 'kafkajs'
import { normalize, type Login, type Logins, type Outcomes } from './logins.ts'

/** The first TLS handshake of a JVM can exceed the clients' defaults on a busy machine. */
const TIMEOUT_MS = 20_000

export async function logInWithNode(
  client: 'kafkajs' | 'platformatic',
  logins: Logins,
): Promise<Outcomes> {
  const logIn = client === 'kafkajs' ? withKafkajs : withPlatformatic
  const outcomes = Object.entries(logins).map(async ([name, login]) => [
    name,
    await logIn(login).then(() => 'ok', describeError),
  ])
  return normalize(logins, Object.fromEntries(await Promise.all(outcomes)) as Outcomes)
}

async function withKafkajs({ port, tls, sasl }: Login): Promise<void> {
  const options = sasl && {
    ...sasl,
    mechanism: sasl.mechanism.toLowerCase(),
    ...('token' in sasl && { oauthBearerProvider: () => Promise.resolve({ value: sasl.token }) }),
  }
  const admin = new Kafka({
    brokers: [`127.0.0.1:${port}`],
    ssl: tls,
    sasl: options as SASLOptions | undefined,
    connectionTimeout: TIMEOUT_MS,
    authenticationTimeout: TIMEOUT_MS,
    logLevel: 0,
    retry: { retries: 0 },
  }).admin()
  try {
    await admin.connect()
    await admin.listTopics()
  } finally {
    await admin.disconnect()
  }
}

async function withPlatformatic({ port, tls, sasl }: Login): Promise<void> {
  const admin = new Admin({
    clientId: 'test',
    bootstrapBrokers: [`127.0.0.1:${port}`],
    connectTimeout: TIMEOUT_MS,
    timeout: TIMEOUT_MS,
    retries: 0,
    ...(tls !== undefined && { tls }),
    ...(sasl !== undefined && { sasl }),
  })
  try {
    await admin.listTopics()
  } finally {
    await admin.close()
  }
}

/** The message of the innermost cause. */
function describeError(error: Error & { errors?: Error[] }): string {
  const cause = error.errors?.[0] ?? error.cause
  return cause instanceof Error ? describeError(cause) : error.message
}
