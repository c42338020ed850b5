import { MongoClient } from 'mongodb'
import { afterAll, beforeAll, describe } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import { mongoUri, startMongo } from '../../../fixture/launch/servers/database-servers.ts'
import { serverJars } from '../../../fixture/launch/servers/server-software.ts'
import { compareInvalidation } from './invalidation-comparison.ts'
import { startConnectCluster, type Setup } from './mongo-setup.ts'
import { pipelineCases } from './pipeline-cases.ts'
import { previewCases } from './preview-cases.ts'
import { sampleCases } from './sample-cases.ts'
import { compareSinks } from './sink-comparison.ts'
import { sourceCases } from './source-cases.ts'
import { compareSources } from './source-comparison.ts'

const resources = new AsyncDisposableStack()
let running: Setup
const setup = () => running

async function startJavaCluster(): Promise<Cluster> {
  const pluginPath = await serverJars('mongodb')
  return resources.use(await startConnectCluster({ java: { pluginPath } }))
}

beforeAll(async () => {
  const [server, k, strict] = await Promise.all([
    startMongo(['--setParameter=enableTestCommands=1']).then((started) => resources.use(started)),
    startConnectCluster().then((started) => resources.use(started)),
    startConnectCluster({ strict: true }).then((started) => resources.use(started)),
  ])
  let java: Promise<Cluster> | undefined
  const client = resources.use(new MongoClient(mongoUri(server.port)))
  running = { server, k, strict, client, startJava: () => (java ??= startJavaCluster()) }
})
afterAll(() => resources.disposeAsync())

describe('source compared with Java', () => {
  compareSources(setup)
})
describe('invalidated stream compared with Java', () => {
  compareInvalidation(setup)
})
describe('sink compared with Java', () => {
  compareSinks(setup)
})
describe('previews compared with the server', () => {
  previewCases(setup)
})
describe('public configurations', () => {
  sampleCases(setup)
})
describe('source', () => {
  sourceCases(setup)
})
describe('source and sink', () => {
  pipelineCases(setup)
})
