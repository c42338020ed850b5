import { expect, it } from 'vitest'
import { RELEASES } from '../../../../connect/check/debezium/release-changes.ts'
import { PluginHistory } from '../../../../connect/check/debezium/releases.ts'
import { POSTGRES, UNWRAP } from './check-files.ts'

it.each([
  ['datatype.propagate.source.type', '1.0', false],
  ['datatype.propagate.source.type', '1.1', true],
  ['heartbeat.topics.prefix', '1.9', true],
  ['heartbeat.topics.prefix', '2.0', false],
])('knows whether %s is read in %s', (name, release, isRead) => {
  expect(PluginHistory.of(POSTGRES['connector.class'])!.factsOf(name, release) !== null).toBe(
    isRead,
  )
})

it('covers a transform in the releases of its jar', () => {
  const mongo = 'io.debezium.connector.mongodb'
  expect(PluginHistory.of(UNWRAP)?.covered).toEqual(RELEASES)
  expect(PluginHistory.of(`${mongo}.transforms.outbox.MongoEventRouter`)?.covered).toEqual(
    PluginHistory.of(`${mongo}.MongoDbConnector`)?.releases,
  )
  expect(PluginHistory.of('io.debezium.Other')).toBeNull()
})
