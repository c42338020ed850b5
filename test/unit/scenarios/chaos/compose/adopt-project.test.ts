import { expect, it } from 'vitest'
import {
  adoptProject,
  type Overrides,
} from '../../../../../scenarios/chaos/compose/adopt-project.ts'
import type {
  ProjectState,
  ProjectTopic,
} from '../../../../../scenarios/chaos/compose/project-state.ts'

const MIN_ISR = 'min.insync.replicas'

function adopt(
  state: Partial<ProjectState>,
  topic: Partial<ProjectTopic>,
  overrides: Overrides = {},
) {
  const topics = [{ name: 'orders', partitions: 6, replicationFactor: 1, configs: {}, ...topic }]
  const rest = { properties: {}, hasRegistry: false, others: [], unfinished: [] }
  const { settings, notes } = adoptProject(
    { brokers: 1, release: '3.9', topics, ...rest, ...state },
    overrides,
  )
  return { ...settings.cluster, orders: settings.topics['orders'], notes: notes.join('\n') }
}

it.each([
  // The brokers and replicas of the project, --brokers, and those of the run.
  [1, 1, undefined, 3, 3, undefined],
  [2, 2, undefined, 3, 3, undefined],
  [3, 1, undefined, 3, 3, undefined],
  [4, 2, undefined, 4, 2, '1'],
  [1, 1, 1, 1, 1, undefined],
  [3, 3, 2, 2, 2, undefined],
])('replicates %i brokers with %i replicas, given %s', (brokers, factor, given, ...expected) => {
  const topic = { replicationFactor: factor, configs: { [MIN_ISR]: '1' } }
  const { orders, ...run } = adopt({ brokers }, topic, { cluster: { brokers: given } })

  expect([run.brokers, orders?.replicationFactor, orders?.configs?.[MIN_ISR]]).toEqual(expected)
  expect(run.notes.includes(`replication factor ${factor}`)).toBe(factor !== expected[1])
})

it('takes the settings that clients see, but none that remove records', () => {
  const kept = { 'message.max.bytes': '2000', 'log.retention.bytes': '-1' }
  const properties = {
    ...kept,
    listeners: 'A://:1',
    'ssl.client.auth': 'required',
    'broker.session.timeout.ms': '90000',
  }
  const configs = {
    'cleanup.policy': 'compact',
    'retention.ms': '1000',
    'max.compaction.lag.ms': '1',
  }
  const run = adopt({ properties }, { configs })

  expect(run.properties).toEqual(kept)
  expect(run.orders?.configs).toEqual({
    'cleanup.policy': 'compact',
    'min.compaction.lag.ms': '86400000',
  })
  expect(run.notes).toMatch(/not taken.*broker.session.timeout.ms\nnot taken[^]*retention.ms=1000/)
})

it('lets explicit options win, and warns of a topic that the project lacks', () => {
  const cluster = { protocol: '4.0', properties: { [MIN_ISR]: 3 }, registry: false } as const
  const run = adopt(
    { brokers: 3, hasRegistry: true, properties: { [MIN_ISR]: '2' } },
    { replicationFactor: 3, configs: { [MIN_ISR]: '1' } },
    { cluster, partitions: 2, topics: { order: {} } },
  )

  expect(run).toMatchObject(cluster)
  expect(run.orders).toEqual({ partitions: 2, replicationFactor: 3, configs: {} })
  expect(run.notes).toContain('does not create the topic order (did you mean "orders"?)')
})
