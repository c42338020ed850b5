// A policy and an older release change which requests a broker accepts.
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { RELEASE_SETTING } from '../../../broker/index.ts'
import { probeOldFormats } from '../../support/client/old-format-probes.ts'
import {
  alter,
  create,
  HOUR_MS,
  MIN_ISR,
  produce,
  TOPIC,
} from '../../support/releases/upgrade-requests.ts'
import { createTopics, startRawCluster } from '../../support/sim/raw-cluster.ts'
import { settle } from '../../support/sim/sim-promise.ts'

const withPolicy = (policy: object) =>
  startRawCluster({ 'kafkette.policy': JSON.stringify(policy) })

it.each([
  [1, true],
  [3, false],
])(
  'with the replication factor %i in its policy, a broker accepts 1: %s',
  async (factor, isAccepted) => {
    const { client } = withPolicy({ replicationFactors: [factor] })
    expect(await create('retention.ms', '5')(client)).toBe(isAccepted)
  },
)

it('applies a policy to new and to altered configs', async () => {
  const { client } = withPolicy({ topicConfigs: { 'retention.ms': { min: 5 } } })
  expect(await create('retention.ms', '4')(client)).toBe(false)
  expect(await create('retention.ms', '5')(client)).toBe(true)
  expect(await alter(TOPIC, 'new', 'retention.ms', '4')(client)).toBe(false)
  expect(await alter(TOPIC, 'new', 'retention.ms', '6')(client)).toBe(true)
})

it.each([
  ['3.6', false],
  ['3.7', true],
])('Kafka %s caps min.insync.replicas at the replication factor: %s', async (release, isCapped) => {
  const { client } = startRawCluster({ [RELEASE_SETTING]: release })
  await createTopics(client, { t: { configs: { [MIN_ISR]: '2' } } })
  expect(await produce('t', 0, -1)(client)).toBe(isCapped)
})

it.each([
  ['2.8', true],
  ['3.9', true],
  ['4.0', false],
])('Kafka %s accepts a record that is dated tomorrow: %s', async (release, isAccepted) => {
  const { client } = startRawCluster({ [RELEASE_SETTING]: release })
  await createTopics(client, { t: {} })
  expect(await produce('t', 24 * HOUR_MS)(client)).toBe(isAccepted)
})

it.each(['2.8.2', '3.9.1'])(
  'serves old message formats as Apache Kafka %s does',
  async (release) => {
    const { cluster } = startRawCluster({ [RELEASE_SETTING]: release })
    const broker = { ...cluster.bootstrap()[0]!, ports: cluster.world.node('prober').ports }
    const recording = new URL(`../../vectors/old-formats-${release}.json`, import.meta.url)

    expect(await settle(cluster.world, probeOldFormats(broker))).toEqual(
      JSON.parse(readFileSync(recording, 'utf8')),
    )
  },
)
