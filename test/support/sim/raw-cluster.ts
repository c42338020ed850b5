import { expect } from 'vitest'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { CLOSED } from '../client/sasl-client.ts'
import { send, type RawClient } from '../releases/upgrade-requests.ts'
import { SimCluster } from './sim-cluster.ts'

type Properties = Readonly<Record<string, string>>

/** Enough for a response, and for every broker to apply the metadata that the request changed. */
const REQUEST_MS = 200

/** A simulated cluster, and a connection to broker 1 whose requests advance the simulation. */
export function startRawCluster(properties: Properties = {}, brokers = 1) {
  const cluster = new SimCluster({
    seed: 1,
    brokers,
    controllers: brokers === 1 ? 0 : 1,
    properties: { 'offsets.topic.replication.factor': '1', ...properties },
  })
  expect(cluster.waitReady()).toBe(true)

  const { network, clock } = cluster.world.node('client').ports
  const address = cluster.bootstrap()[0]!
  const connection = new ClientConnection({
    network,
    clock,
    address,
    clientId: 'test',
    onClosed: () => undefined,
  })

  const client: RawClient = {
    wallMs: () => Math.floor(clock.wallMs()),
    ask: (api, version, body) =>
      new Promise((resolve, reject) => {
        connection.request(api, version, body, 10_000, (_, response) => resolve(response ?? CLOSED))
        cluster.world.runFor(REQUEST_MS)
        reject(new Error(`${api.name} got no response within ${REQUEST_MS} simulated ms`))
      }),
  }
  return { cluster, client }
}

/** Each topic has one partition, by default on broker 1. */
export async function createTopics(
  client: RawClient,
  layouts: Readonly<Record<string, { configs?: Properties; replicas?: number[] }>>,
): Promise<void> {
  const topics = Object.entries(layouts).map(([topic, { configs = {}, replicas = [1] }]) => ({
    name: topic,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: replicas }],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
  }))
  expect(await send(createTopicsApi, 2, { topics, timeoutMs: 10_000 })(client)).toBe(true)
}
