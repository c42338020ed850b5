import { afterAll, beforeAll, describe } from 'vitest'
import { startMysql } from '../../../fixture/launch/servers/database-servers.ts'
import { WorkerPair } from '../support/java-debezium.ts'
import { testPreview } from '../support/preview-comparison.ts'
import { COMPARES_ALL, compareSignalsWithJava } from '../support/signal-comparison.ts'
import { createMysql } from '../support/signal-database.ts'
import { startConnectCluster, type Setup } from './capture.ts'
import { testServerCrash, testWorkerCrash } from './crash-cases.ts'
import { compareEventsWithJava, compareTypesWithJava } from './java-comparison.ts'
import {
  testBinlogFormats,
  testFailures,
  testSamples,
  testSnapshotModes,
  testTls,
} from './mysql-cases.ts'
import { testColumnChanges, testPositions, testPurgedBinlog, testValues } from './shared-cases.ts'
import { compareStrictMode } from './strict-cases.ts'
import { testKeyTypes, testSignalCrash } from './signal-cases.ts'

let running: Setup
const setup = () => running

beforeAll(async () => {
  const options = ['--default-time-zone=-03:30']
  const [server, k] = await Promise.all([startMysql(options), startConnectCluster()])
  running = { server, k }
})
afterAll(async () => {
  await running.k.stop()
  await running.server.stop()
})

testSamples(setup)
testSnapshotModes(setup)
testValues(setup)
testPreview(
  () => running.k,
  (name) => createMysql(running.server, name),
)
testColumnChanges(setup)
testPositions(setup)
testBinlogFormats(setup)
testFailures(setup)
testTls(setup)
testWorkerCrash(setup)
testKeyTypes(setup)
testSignalCrash(setup)

describe('beside a Java worker', () => {
  let workers: WorkerPair
  const withJava = () => ({ server: running.server, workers })
  beforeAll(async () => {
    workers = await WorkerPair.start()
  })
  afterAll(() => workers.stop())

  compareSignalsWithJava(
    () => workers,
    (name) => createMysql(running.server, name),
    COMPARES_ALL,
  )
  compareTypesWithJava(withJava)
  compareEventsWithJava(withJava)
  compareStrictMode(withJava)
})

testServerCrash(setup)
testPurgedBinlog(setup)
