// Replays the SASL exchanges that test/comparison/sasl recorded from Apache Kafka, and expects
// identical responses.
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { CONVERSATIONS, hold, USERS, type Transcript } from '../comparison/sasl/conversations.ts'

const VECTOR = new URL('../vectors/sasl.json', import.meta.url)
const recorded = JSON.parse(readFileSync(VECTOR, 'utf8')) as Transcript
let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({ security: { users: USERS } })
})

afterAll(async () => {
  await cluster.stop()
})

it.each(Object.entries(CONVERSATIONS))('%s', async (name, steps) => {
  expect(await hold(steps, cluster.broker(1).port)).toEqual(recorded[name])
})
