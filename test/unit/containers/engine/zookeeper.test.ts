import { expect, it } from 'vitest'
import { ZooKeeper } from '../../../../containers/engine/zookeeper.ts'
import type { ClusterMember } from '../../../../containers/images/clusters.ts'
import { translateService } from '../../../../containers/images/index.ts'
import { IMAGE } from '../../../support/compose/docker-client.ts'

const SHARED = { host: '192.0.2.2', password: 'secret', users: [] }

function member(variables = {}): ClusterMember {
  const env = {
    KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
    ...variables,
  }
  const files = { readFile: () => null, readYaml: () => null }
  return translateService({
    ...files,
    image: IMAGE,
    hostname: 'kafka',
    env,
    command: [],
  }) as ClusterMember
}

it('generates an ID only for a new broker without one', () => {
  const zookeeper = new ZooKeeper(2181, SHARED)
  const join = (container: string, variables = {}) =>
    zookeeper.join(container, member(variables), '').properties['node.id']

  expect(join('a')).toBe('1001')
  expect(join('b', { KAFKA_BROKER_ID: '1002' })).toBe('1002')
  expect(join('c')).toBe('1003')
  expect(join('a')).toBe('1001')
})

it("becomes a controller with the first broker's settings", async () => {
  const zookeeper = new ZooKeeper(2181, SHARED)
  expect(zookeeper.hasBrokers).toBe(false)

  const broker = zookeeper.join('a', member({ KAFKA_NUM_PARTITIONS: '3' }), '')
  zookeeper.join('b', member({ KAFKA_NUM_PARTITIONS: '5' }), '')

  expect(zookeeper.hasBrokers).toBe(true)
  expect(broker.properties).toMatchObject({
    'process.roles': 'broker',
    'controller.quorum.voters': expect.stringContaining('@192.0.2.2:'),
  })
  expect((await zookeeper.controller).properties).toMatchObject({
    'process.roles': 'controller',
    'num.partitions': '3',
  })
})

it.each(['', '/billing'])(
  'rejects the chroot path "%s" after a broker with another one',
  (chroot) => {
    const zookeeper = new ZooKeeper(2181, SHARED)
    zookeeper.join('a', member(), '/shop')
    zookeeper.join('b', member(), '/shop')

    expect(() => zookeeper.join('c', member(), chroot)).toThrow('different chroot paths')
  },
)
