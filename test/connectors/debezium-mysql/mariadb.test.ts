import { env } from 'node:process'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startMariadb } from '../../../fixture/launch/servers/database-servers.ts'
import { Capture, startConnectCluster, type Setup } from './capture.ts'
import { testServerCrash } from './crash-cases.ts'
import {
  ONE_ROW,
  testColumnChanges,
  testPositions,
  testPurgedBinlog,
  testValues,
} from './shared-cases.ts'
import { testKeyTypes } from './signal-cases.ts'

env['TZ'] = 'Pacific/Chatham'

let running: Setup
const setup = () => running

beforeAll(async () => {
  // Only events above 256 bytes are compressed, so the cases cover both forms.
  const options = ['--log-bin-compress=ON', '--default-time-zone=+09:00']
  const [server, k] = await Promise.all([startMariadb(options), startConnectCluster()])
  running = { server, k }
})
afterAll(async () => {
  await running.k.stop()
  await running.server.stop()
})

testValues(setup)
testColumnChanges(setup)
testPositions(setup)

test("reads MariaDB's own types, clauses, GTIDs and statement annotations", async () => {
  const uuid = '123e4567-e89b-12d3-a456-426655440000'
  await using capture = await Capture.start(running, 'own', ONE_ROW, { 'include.query': true })
  await capture.events('t', 1)
  const insert = `INSERT INTO t VALUES (1, 1, '${uuid}', '{"a": 1}', '::1')`

  await capture.stop()
  // The final statements prevent the connector from reading the definitions from the server.
  await capture.sql(`ALTER TABLE t ADD IF NOT EXISTS a TEXT, DROP IF EXISTS z, ADD u UUID,
    ADD j JSON, ADD i INET6; CREATE SEQUENCE s; DO NEXTVAL(s);${insert}; DROP SEQUENCE s; DROP TABLE t`)
  await capture.resume()

  const [, event] = await capture.events('t', 2)
  expect(event!.after).toEqual({ id: 1, a: 1, u: uuid, j: '{"a": 1}' })
  expect(event!.source).toMatchObject({ query: insert, gtid: expect.stringMatching(/^0-1-\d+$/) })
})

testKeyTypes(setup)
testServerCrash(setup)
testPurgedBinlog(setup)
