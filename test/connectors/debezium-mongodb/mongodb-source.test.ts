import { MongoClient } from 'mongodb'
import { afterAll, beforeAll, describe } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { mongoUri, startMongo } from '../../../fixture/launch/servers/database-servers.ts'
import type { Setup } from './capture.ts'
import { testAgainstJava } from './java-comparison.ts'
import { testSignals } from './signal-cases.ts'
import { testCrashes, testSource } from './source-cases.ts'

let setup: Setup

beforeAll(async () => {
  const worker = {
    'exactly.once.source.support': 'enabled',
    'session.timeout.ms': 1500,
    'heartbeat.interval.ms': 300,
    'key.converter.schemas.enable': false,
    'value.converter.schemas.enable': false,
  }
  const properties = {
    'auto.create.topics.enable': true,
    'group.min.session.timeout.ms': 100,
    'group.initial.rebalance.delay.ms': 0,
  }
  const [server, k] = await Promise.all([
    startMongo(),
    startCluster({
      properties,
      connect: { properties: worker },
      registry: true,
      requestLog: false,
    }),
  ])
  setup = { server, k, client: new MongoClient(mongoUri(server.port)) }
})
afterAll(async () => {
  await Promise.all([setup.client.close(), setup.k.stop()])
  await setup.server.stop()
})

describe('compared with Debezium 3.6.1', () => {
  testAgainstJava(() => setup)
})

describe('the source', () => {
  testSource(() => setup)
})

describe('signals', () => {
  testSignals(() => setup)
})

describe('crashes', () => {
  testCrashes(() => setup)
})
