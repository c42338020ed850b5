import { MongoClient } from 'mongodb'
import { afterAll, beforeAll, describe } from 'vitest'
import { mongoUri, startMongo } from '../../../launch/servers/database-servers.ts'
import { WorkerPair } from '../support/java-debezium.ts'
import { testAgainstJava, type Setup } from './java-comparison.ts'

let setup: Setup

beforeAll(async () => {
  const [server, workers] = await Promise.all([startMongo(), WorkerPair.start('debezium-mongodb')])
  setup = { server, workers, client: new MongoClient(mongoUri(server.port)) }
})
afterAll(async () => {
  await setup.client.close()
  await Promise.all([setup.workers.stop(), setup.server.stop()])
})

describe('compared with Debezium 3.6.1', () => {
  testAgainstJava(() => setup)
})
