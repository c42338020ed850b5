import { describe, expect, it } from 'vitest'
import { ContainerLog } from '../../../../containers/engine/container-log.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { logOf, plainProject } from './plain-containers.ts'

const TIME = String.raw`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}`
const STORES = {
  GROUP_ID: 'shop',
  CONFIG_STORAGE_TOPIC: 'configs',
  OFFSET_STORAGE_TOPIC: 'offsets',
  STATUS_STORAGE_TOPIC: 'statuses',
}

/** Returns a function that reads the log of a service. */
async function start(services: object) {
  const { engine } = offlineEngine()
  await engine.adopt(await plainProject(services), () => new ContainerLog())
  return (service = 'kafka', stream = 'stdout') => logOf(engine.find(`shop-${service}-1`), stream)
}

function kraft(image: string, roles = 'broker,controller', id = 1) {
  const listeners = { broker: 'PLAINTEXT://:9092', controller: 'CONTROLLER://:9093' }
  const environment = {
    KAFKA_NODE_ID: id,
    KAFKA_PROCESS_ROLES: roles,
    KAFKA_LISTENERS: roles.replaceAll(/\w+/g, (role) => listeners[role as 'broker']),
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093',
  }
  return { image, environment }
}

function withZooKeeper(image: string, id = 1, variables: object = {}) {
  const environment = {
    KAFKA_BROKER_ID: id,
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_LISTENERS: 'PLAINTEXT://0.0.0.0:9092',
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka${id}:9092`,
    ...variables,
  }
  return { image, environment }
}

function count(log: string, text: string): number {
  return log.split(text).length - 1
}

describe('a KRaft node', () => {
  it("ends its log in Kafka's layout, and names the container's ports", async () => {
    const log = (await start({ kafka: kraft('apache/kafka:3.9.0') }))()

    expect(log).toMatch(
      new RegExp(
        String.raw`^\[${TIME}\] INFO \[KafkaRaftServer nodeId=1\] Kafka Server started \(kafka.server.KafkaRaftServer\)\n$(?![^])`,
        'm',
      ),
    )
    expect(log.match(/(?<=Awaiting socket connections on )\S+/g)).toEqual([
      '0.0.0.0:9093.',
      '0.0.0.0:9092.',
    ])
    expect(log).toContain('Kafka version: 3.9 ')
    expect(log).not.toMatch(/KafkaServer id|Ready to serve|Registered broker|Redpanda/)
  })

  it('logs only the roles that it has', async () => {
    const image = 'apache/kafka:4.0.0'
    const log = await start({
      kafka: kraft(image, 'controller'),
      broker: kraft(image, 'broker', 2),
    })

    expect(log('kafka')).toMatch(/Starting controller[^]*nodeId=1\] Kafka Server started/)
    expect(log('kafka')).not.toMatch(/Broker|Coordinator|9092/)
    expect(log('broker')).toMatch(/will use node kafka:9093 \(id: 1 [^]*id=2\].*to RUNNING/)
    expect(log('broker')).not.toMatch(/ControllerServer|CONTROLLER|on 0.0.0.0:9093/)
  })

  it('does not name the leader of several voters', async () => {
    const voters = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093,2@other:9093' }
    const node = (id: number) => {
      const { image, environment } = kraft('apache/kafka:4.0.0', 'broker,controller', id)
      return { image, environment: { ...environment, ...voters } }
    }
    const log = await start({ kafka: node(1), other: node(2) })

    expect(log()).toContain('KRaft controller, from now on will use node (kafka.server.')
  })

  it.each([
    ['confluentinc/cp-kafka:7.9.0', 1],
    ['confluentinc/cp-kafka:8.1.0', 2],
    ['apache/kafka:4.1.0', 1],
  ])('of %s has "Kafka Server started" %i times', async (image, times) => {
    const log = (await start({ kafka: kraft(image) }))()

    expect([count(log, 'Kafka Server started'), count(log, 'Kafka version')]).toEqual([times, 1])
  })
})

describe('ZooKeeper mode', () => {
  const CONFLUENT = 'confluentinc/cp-kafka:6.1.1'

  it('has one controller, which the other broker names', async () => {
    const log = await start({
      kafka1: withZooKeeper('confluentinc/cp-kafka:7.3.0'),
      kafka2: withZooKeeper('confluentinc/cp-kafka:7.3.0', 2),
    })

    expect(log('kafka1')).toContain('[Controller id=1] Ready to serve as the new controller')
    expect(log('kafka2')).not.toContain('[Controller id')
    expect(log('kafka2')).toContain('[KafkaServer id=2] started (kafka.server.KafkaServer)\n')
    expect(log('kafka2')).toContain('/brokers/ids/2 with addresses: PLAINTEXT://kafka2:9092 ')
    expect(log('kafka2')).toContain('will use broker kafka1:9092 (id: 1 rack: null)')
    expect(count(log('kafka2'), 'Awaiting socket connections')).toBe(1)
  })

  it.each([
    [CONFLUENT, {}, 1],
    [CONFLUENT, { KAFKA_AUTO_LEADER_REBALANCE_ENABLE: 'false' }, 0],
    ['wurstmeister/kafka', {}, 0],
  ])('of %s with %j logs %i checks of the leader balance', async (image, variables, times) => {
    const log = (await start({ kafka: withZooKeeper(image, 1, variables) }))()

    expect(count(log, 'TRACE [Controller id=1] Checking need to trigger')).toBe(times)
  })

  it.each([
    ['confluentinc/cp-zookeeper:7.3.0', /\] INFO binding to port \S+:2181 \(org.apache.zoo/],
    ['zookeeper:3.8', /\d \[myid:\] - INFO {2}\[main:NIOServerCnxnFactory\] - binding to port/],
  ])('logs the start of %s in its layout', async (image, line) => {
    const log = await start({ zookeeper: { image }, kafka: withZooKeeper(CONFLUENT) })

    expect(log('zookeeper')).toMatch(line)
    expect(log('zookeeper')).toMatch(/audit is disabled[^]*Creating new log file/)
    expect(log('zookeeper')).not.toContain('Kafka Server started')
  })
})

it("writes Bitnami's own lines to standard error", async () => {
  const environment = { KAFKA_CFG_ZOOKEEPER_CONNECT: 'zookeeper:2181' }
  const log = await start({ kafka: { image: 'bitnami/kafka:3.4', environment } })

  expect(log('kafka', 'stderr')).toMatch(/^kafka [\d:.]{11} INFO {2}==> \*\* Starting Kafka \*\*$/m)
  expect(log()).toContain('started (kafka.server.KafkaServer)')
})

it("writes Redpanda's lines to standard error", async () => {
  const command = ['redpanda', 'start', '--schema-registry-addr', '0.0.0.0:8081']
  const log = await start({ kafka: { image: 'redpandadata/redpanda:v24.2.1', command } })

  expect(log('kafka', 'stderr').replaceAll(/^INFO {2}.* - /gm, '')).toBe(
    'Started Schema Registry listening at\nStarted Kafka API server listening at\nSuccessfully started Redpanda!\n',
  )
  expect(log()).not.toMatch(/Redpanda|KafkaServer id|listening for requests/)
})

describe('a Connect worker', () => {
  async function workerLog(image: string, environment: object): Promise<string> {
    const connect = { image, hostname: 'worker', environment }
    return (await start({ kafka: kraft('apache/kafka:4.0.0'), connect }))('connect')
  }

  it("of Debezium has that image's layout", async () => {
    const log = await workerLog('quay.io/debezium/connect:3.0', {
      BOOTSTRAP_SERVERS: 'kafka:9092',
      ...STORES,
    })

    expect(log).toMatch(
      new RegExp(
        String.raw`^${TIME} INFO {3}\|\| {2}Kafka Connect started {3}\[\S+Connect\]$`,
        'm',
      ),
    )
    expect(log).toContain('[Worker clientId=connect-worker:8083, groupId=shop] Session key updated')
  })

  it("of Confluent names its release's client ID, and has a session key only if it uses one", async () => {
    const settings = {
      ...STORES,
      BOOTSTRAP_SERVERS: 'kafka:9092',
      KEY_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
      VALUE_CONVERTER: 'org.apache.kafka.connect.json.JsonConverter',
      CONNECT_PROTOCOL: 'eager',
      LISTENERS: 'http://0.0.0.0:28083/',
      REST_ADVERTISED_HOST_NAME: 'connect',
    }
    const variables = Object.entries(settings).map(([name, value]) => [`CONNECT_${name}`, value])
    const log = await workerLog(
      'confluentinc/cp-kafka-connect:7.3.0',
      Object.fromEntries(variables),
    )

    expect(log).toContain('advertising URL http://connect:28083/ (')
    expect(log).toContain(
      'clientId=connect-1, groupId=shop] Finished starting connectors and tasks',
    )
    expect(log).not.toContain('Session key')
  })
})
