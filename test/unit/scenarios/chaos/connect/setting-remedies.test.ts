import { expect, it } from 'vitest'
import {
  remediesForDuplicate,
  remediesForFailure,
  remediesForLoss,
} from '../../../../../scenarios/chaos/connect/setting-remedies.ts'

const JDBC = { 'connector.class': 'JdbcSinkConnector' }
const UPSERT = { ...JDBC, 'insert.mode': 'UPSERT' }
const DEBEZIUM = { 'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector' }

const only = (text: string) => [expect.stringContaining(text)]

it.each([
  [JDBC, 'duplicate key value', 'Set insert.mode=upsert'],
  [UPSERT, 'Duplicate entry', 'that the upsert does not use'],
  [DEBEZIUM, 'no unique or exclusion constraint', 'set primary.key.fields'],
  [JDBC, 'NOT NULL constraint failed', 'Check fields.whitelist'],
  [DEBEZIUM, 'generated column', 'with field.include.list'],
  [JDBC, 'operator does not exist', 'stringtype=unspecified'],
  [JDBC, 'Incorrect datetime value', 'time.precision.mode'],
])('prefers the data to an outage if %j fails with "%s"', (settings, trace, remedy) => {
  expect(remediesForFailure(settings, trace, true)).toEqual(only(remedy))
  expect(remediesForFailure({}, trace, true)).toEqual([])
})

it.each<[Record<string, string>, string]>([
  [JDBC, 'Raise max.retries'],
  [DEBEZIUM, 'Set connection.restart.on.errors=true'],
  [{ ...DEBEZIUM, 'connection.restart.on.errors': 'true' }, 'Raise flush.max.retries'],
  [{ 'connector.class': 'JdbcSourceConnector' }, 'query.retry.attempts'],
  [{ 'errors.max.retries': '3' }, 'errors.max.retries=-1'],
])('advises %j to retry only after an outage', (settings, remedy) => {
  expect(remediesForFailure(settings, 'closed', true)).toEqual(only(remedy))
  expect(remediesForFailure(settings, 'closed', false)).toEqual([])
})

it.each([
  ['slot.drop.on.stop', 'TRUE', 'false'],
  ['errors.tolerance', 'all', 'none'],
  ['mongo.errors.tolerance', 'all', 'none'],
  ['behavior.on.error', 'log', 'fail'],
  ['consumer.override.enable.auto.commit', 'true', 'false'],
])('blames %s=%s only for a loss in its own stage', (name, risky, safe) => {
  expect(remediesForLoss({ [name]: risky }, true)).toEqual(only(name))
  expect(remediesForLoss({ [name]: risky }, false)).toEqual([])
  expect(remediesForLoss({ [name]: safe }, true)).toEqual([])
})

it('does not blame errors.tolerance if there is a dead letter topic', () => {
  const settings = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'rejected' }
  expect(remediesForLoss(settings, true)).toEqual([])
})

it('blames only a plain insert for a duplicate', () => {
  expect([JDBC, UPSERT, {}].map(remediesForDuplicate)).toEqual([only('pk.mode'), [], []])
})
