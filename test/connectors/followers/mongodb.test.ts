import { MongoClient } from 'mongodb'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { mongoUri, startMongo } from '../../../fixture/launch/servers/database-servers.ts'
import {
  PASSWORD,
  USER,
  type ExternalServer,
} from '../../../fixture/launch/servers/external-server.ts'
import { expectStop, run } from './scratch-runs.ts'

let server: ExternalServer
let client: MongoClient

beforeAll(async () => {
  server = await startMongo()
  client = new MongoClient(mongoUri(server.port))
})
afterAll(async () => {
  await client.close()
  await server.stop()
})

const sinkOf = (user = USER) => ({
  name: 'sink',
  'connector.class': 'MongoSinkConnector',
  topics: 'orders',
  'connection.uri': mongoUri(server.port).replace(USER, user),
  database: 'shop',
})
const sourceOf = () => ({
  name: 'source',
  'connector.class': 'MongoDbConnector',
  'mongodb.connection.string': `${mongoUri(server.port)}&replicaSet=rs0`,
  'collection.include.list': 'shop.orders',
  'topic.prefix': 'shop',
})

it('runs twice beside change streams on another collection and another database', async () => {
  await using ofCollection = client.db('shop').collection('orders').watch()
  await using ofDatabase = client.db('other').watch()
  const read = () => Promise.all([ofCollection.tryNext(), ofDatabase.tryNext()])
  await read()

  await run(sourceOf())
  await run(sinkOf())

  expect(await read()).toEqual([null, null])
})

it.each([
  ['the database shop', () => client.db('shop')],
  ['the whole deployment', () => client],
])('sends nothing to an idle or waiting change stream on %s', async (scope, open) => {
  await using stream = open().watch()
  await stream.tryNext()
  await expectStop(sinkOf(), `a change stream on ${scope}`)

  const next = stream.next()
  await expectStop(sourceOf(), `a change stream on ${scope}`)

  await client.db('shop').collection('orders').insertOne({})
  expect(await next).toMatchObject({ ns: { coll: 'orders' } })
})

it('stops if the login cannot list the followers', async () => {
  const roles = [{ role: 'readWrite', db: 'shop' }]
  await client.db('admin').command({ createUser: 'plain', pwd: PASSWORD, roles })

  await expectStop(sinkOf('plain'), 'lacks the role clusterMonitor')
})
