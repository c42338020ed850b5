import { expect } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import type { ConnectorSettings } from '../../../fixture/index.ts'
import { assertScenario, connectorScenario } from '../../../scenarios/chaos/index.ts'
import type { TestDatabase } from '../jdbc/test-database.ts'

export function jdbcSinkOf({ url }: Pick<TestDatabase, 'url'>, user = USER): ConnectorSettings {
  return {
    name: 'sink',
    'connector.class': 'JdbcSink',
    topics: 'orders',
    'connection.url': url,
    'connection.user': user,
    'connection.password': PASSWORD,
    'insert.mode': 'upsert',
    'pk.mode': 'record_value',
    'pk.fields': 'id',
  }
}

/** Rejects unless a short run passes. */
export async function run(connector: ConnectorSettings, allowFollowers?: boolean): Promise<void> {
  const before = 'topics' in connector ? 'OffsetCommit' : 'Produce'
  const faults = [{ fault: 'restart-task', before }] as const
  const options = { cluster: { connect: { workers: 1 } }, faults, allowFollowers }
  await assertScenario(await connectorScenario({ connectors: [connector], ...options }))
}

export async function expectStop(connector: ConnectorSettings, follower: string): Promise<void> {
  const outcome = await run(connector).then(() => 'the run passed', String)
  expect(outcome).toContain(follower)
  expect(outcome).toContain('--allow-followers')
}
