// Sends the same requests over quota to Apache Kafka and Kafkette, and compares the outcomes.
// Apache Kafka's are recorded.
// @module-tag core
import { expect, it, vi } from 'vitest'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import { startCluster } from '../../../fixture/index.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import { createPartitionsApi } from '../../../src/wire/messages/37-create-partitions.ts'
import { Recording } from '../../../tools/recording.ts'
import { QuotaClient } from '../../support/client/quota-client.ts'

type Connect = (clientId: string) => QuotaClient
type Outcome = { readonly throttleTimeMs: number } & Record<string, unknown>
type Result = { readonly errorCode: number; readonly errorMessage: string | null }

/** Throttle times shrink as real time passes between two requests. */
const TOLERANCE_MS = 2000
const WAIT = { timeout: 20_000, interval: 50 }
const recording = new Recording<Outcome>({
  name: 'quotas',
  command: 'npm run compare:quotas',
  sources: ['test/comparison/quotas/quotas.test.ts'],
})

async function prepare(connect: Connect): Promise<void> {
  const admin = connect('admin')
  await admin.create('in', 1)
  await admin.create('out', 1)
  for (const topic of ['in', 'out']) {
    await vi.waitFor(async () => {
      const { responses } = await admin.produce(topic, 60_000)
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
    }, WAIT)
  }
  await admin.setQuota({ 'client-id': 'strict' }, { controller_mutation_rate: 0.1 })
  await admin.setQuota({ 'client-id': 'old' }, { controller_mutation_rate: 0.1 })
  await admin.setQuota({ 'client-id': 'dry' }, { controller_mutation_rate: 0.1 })
  await admin.setQuota({ 'client-id': 'reader' }, { consumer_byte_rate: 10_000 })
  await admin.setQuota({ 'client-id': 'busy' }, { request_percentage: 0.00001 })
  await admin.setQuota({ 'client-id': null }, { producer_byte_rate: 1000 })
  await vi.waitFor(async () => {
    expect((await connect('probe').produce('in', 20_000)).throttleTimeMs).toBeGreaterThan(0)
  }, WAIT)
}

async function observe(bootstrapServers: string): Promise<Record<string, Outcome>> {
  const [host = '', port] = bootstrapServers.split(':')
  const ports = { network: new NodeNetwork() }
  const clients: QuotaClient[] = []
  const connect: Connect = (clientId) => {
    clients.push(new QuotaClient(ports, { host, port: Number(port) }, clientId))
    return clients.at(-1)!
  }
  const produce = async (clientId: string, bytes: number): Promise<Outcome> => {
    const { throttleTimeMs, responses } = await connect(clientId).produce('in', bytes)
    return { throttleTimeMs, errorCode: responses[0]!.partitionResponses[0]!.errorCode }
  }
  const fetch = async (clientId: string): Promise<Outcome> => {
    const { throttleTimeMs, sessionId, responses } = await connect(clientId).fetch('out', 0)
    return { throttleTimeMs, hasSession: sessionId !== 0, topics: responses.length }
  }
  const outcome = (throttleTimeMs: number, [result]: readonly Result[]): Outcome => ({
    throttleTimeMs,
    errorCode: result!.errorCode,
    errorMessage: result!.errorMessage,
  })
  const create = async (id: string, ...args: Parameters<QuotaClient['create']>) => {
    const { throttleTimeMs, topics } = await connect(id).create(...args)
    return outcome(throttleTimeMs, topics)
  }
  const grow = async (id: string, version: number, count: number): Promise<Outcome> => {
    const body = { topics: [{ name: 'a', count, assignments: null }], timeoutMs: 10_000 }
    const { throttleTimeMs, results } = await connect(id).ask(createPartitionsApi, version, body)
    return outcome(throttleTimeMs, results)
  }
  const remove = async (id: string, version: number): Promise<Outcome> => {
    const body = { topicNames: ['a'], timeoutMs: 10_000 }
    const { throttleTimeMs, responses } = await connect(id).ask(deleteTopicsApi, version, body)
    return outcome(throttleTimeMs, responses)
  }
  try {
    await prepare(connect)
    return {
      'a burst within the window': await produce('one', 9000),
      'a second connection of the same client': await produce('one', 21_000),
      'another client under the default': await produce('two', 50_000),
      'an empty client ID': await produce('', 50_000),
      'a fetch within the quota': await fetch('reader'),
      'a fetch over the quota': await fetch('reader'),
      'a fetch over the request quota': await fetch('busy'),
      'a strict creation that overdraws': await create('strict', 'a', 5),
      'a strict creation while overdrawn': await create('strict', 'b', 1),
      'an invalid creation while overdrawn': await create('strict', 'a', 1),
      'strict new partitions': await grow('strict', 3, 6),
      'a strict deletion': await remove('strict', 5),
      'a validation that overdraws': await create('dry', 'c', 5, 7, true),
      'a validation while overdrawn': await create('dry', 'c', 5, 7, true),
      'a permissive creation': await create('old', 'd', 3, 5),
      'permissive new partitions': await grow('old', 2, 7),
      'a permissive deletion': await remove('old', 4),
    }
  } finally {
    for (const client of clients) client.close()
  }
}

it('throttles and rejects requests as Apache Kafka does', async () => {
  const expected = await recording.replay(async () => {
    await using theirs = await LocalCluster.start(await ApacheKafka.find())
    return await observe(theirs.bootstrapServers)
  })
  await using ours = await startCluster()
  const actual = await observe(ours.bootstrapServers)
  expect(Object.keys(actual)).toEqual(Object.keys(expected))
  for (const [name, { throttleTimeMs, ...rest }] of Object.entries(expected)) {
    const { throttleTimeMs: ourTimeMs, ...ourRest } = actual[name]!
    expect.soft(ourRest, name).toEqual(rest)
    expect.soft(ourTimeMs > 0, name).toBe(throttleTimeMs > 0)
    expect.soft(Math.abs(ourTimeMs - throttleTimeMs), name).toBeLessThan(TOLERANCE_MS)
  }
})
