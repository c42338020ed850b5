// Apache Kafka opens a broker's listeners once the broker is unfenced, so its first responses show it.
import { describe, expect, it } from 'vitest'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'

const CLIENT_PORT = 9092
const CONTROLLER_PORT = 9093
const OTHER_PORT = 9094
const LIMIT_MS = 20_000
const PROTOCOLS = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT',
}

/** Sends a request as soon as the port accepts a connection. The array receives the response. */
function sendEarly<Req, Res>(
  cluster: SimCluster,
  host: string,
  port: number,
  [api, version, body]: readonly [Api<Req, Res>, number, Input<Req>],
): Res[] {
  const { network, clock } = cluster.world.node('client').ports
  const responses: Res[] = []
  const attempt = (): void => {
    const address = { host, port }
    const connection = new ClientConnection({ network, clock, address, clientId: 'early' })
    connection.request(api, version, body, LIMIT_MS, (_error, response) => {
      if (response === null) clock.after(1, 'retry', attempt)
      else responses.push(response)
    })
  }

  attempt()
  return responses
}

function received<Res>(cluster: SimCluster, responses: readonly Res[]): Res {
  expect(cluster.world.runUntil(() => responses.length > 0, LIMIT_MS)).toBe(true)
  return responses[0]!
}

function createTopic(cluster: SimCluster, partitions: number): number {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1],
  }))
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }]
  const responses = sendEarly(cluster, 'b1', CLIENT_PORT, [createTopicsApi, 7, { topics }])
  return received(cluster, responses).topics[0]!.errorCode
}

function requestMetadata(cluster: SimCluster, id: number, port = CLIENT_PORT) {
  return sendEarly(cluster, `b${id}`, port, [metadataApi, 12, { topics: null }])
}

describe.each([
  { brokers: 1, controllers: 0 },
  { brokers: 3, controllers: 0 },
  { brokers: 2, controllers: 1 },
])('with $brokers brokers and $controllers dedicated controllers', (size) => {
  it('the first CreateTopics request succeeds', () => {
    expect(createTopic(new SimCluster({ seed: 1, ...size }), 1)).toBe(ErrorCode.NONE)
  })

  it('the first Metadata response of each listener includes its broker', () => {
    const cluster = new SimCluster({
      seed: 1,
      ...size,
      listeners: { OTHER: OTHER_PORT },
      properties: PROTOCOLS,
    })
    const requests = cluster.ids.flatMap((id) =>
      [CLIENT_PORT, OTHER_PORT].map((port) => ({
        id,
        responses: requestMetadata(cluster, id, port),
      })),
    )

    for (const { id, responses } of requests) {
      expect(received(cluster, responses).brokers.map(({ nodeId }) => nodeId)).toContain(id)
    }
  })

  it('a broker that is ready responds without the other nodes', () => {
    for (let seed = 1; seed <= 8; seed += 1) {
      const cluster = new SimCluster({ seed, ...size })
      let waiting = cluster.ids
      while (waiting.length > 1) {
        const isOneReady = (): boolean => waiting.some((id) => cluster.isReady(id))
        expect(cluster.world.runUntil(isOneReady, LIMIT_MS)).toBe(true)
        waiting = waiting.filter((id) => !cluster.isReady(id))
      }
      const last = waiting[0]!
      expect(cluster.waitReady()).toBe(true)
      expect(cluster.view(last).image.brokers.get(last)?.isFenced).toBe(false)

      for (const other of cluster.allIds) if (other !== last) cluster.crash(other)

      const { brokers } = received(cluster, requestMetadata(cluster, last))
      expect(brokers.map(({ nodeId }) => nodeId)).toContain(last)
    }
  })

  it('a restarted broker leads its partitions in its first Metadata response', () => {
    const properties = { 'kafkette.log.slice.bytes': '1' }
    const cluster = new SimCluster({ seed: 1, ...size, properties })
    expect(cluster.waitReady()).toBe(true)
    expect(createTopic(cluster, 20)).toBe(ErrorCode.NONE)

    cluster.crash(1)
    cluster.restart(1)
    const { topics } = received(cluster, requestMetadata(cluster, 1))

    const leaders = topics[0]!.partitions.map(({ leaderId }) => leaderId)
    expect(leaders).toEqual(Array.from({ length: 20 }, () => 1))
  })
})

it('responds only on the controller listener until there is a quorum', () => {
  const cluster = new SimCluster({ seed: 1, brokers: 3 })
  cluster.crash(2)
  cluster.crash(3)
  const fromBroker = sendEarly(cluster, 'b1', CLIENT_PORT, [apiVersionsApi, 0, {}])
  const fromController = sendEarly(cluster, 'b1', CONTROLLER_PORT, [apiVersionsApi, 0, {}])

  received(cluster, fromController)
  cluster.world.runFor(5000)
  expect(fromBroker).toEqual([])

  cluster.restart(2)
  received(cluster, fromBroker)
})
