// The servers of containers that a test creates through the Docker API.
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { kafkaOf } from '../../support/client/kafkajs.ts'
import { hostConfig, startDocker } from '../../support/compose/docker-client.ts'

const CONFLUENT = 'confluentinc/cp-kafka:7.5.0'
const WAIT_FOR_SCRIPT = 'echo waiting; while [ ! -f /start.sh ]; do sleep 0.1; done; /start.sh'

const isAlive = (pid: number | undefined) => {
  try {
    return process.kill(pid!, 0)
  } catch {
    return false
  }
}

it('starts a broker with the variables, files and users of its starter script', async () => {
  const { engine, run, logs, portOf, upload, exec, call } = await startDocker()
  const env = {
    KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181',
    KAFKA_LISTENERS: 'LOGIN://0.0.0.0:9093,BROKER://0.0.0.0:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'LOGIN:SASL_PLAINTEXT,BROKER:PLAINTEXT',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
    KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
  }
  await run('kafka', CONFLUENT, env, {
    Cmd: ['sh', '-c', WAIT_FOR_SCRIPT],
    ...hostConfig('', [9093]),
  })
  expect(await logs('kafka')).toBe('waiting\r\n')

  const port = await portOf('kafka', 9093)
  const early = connect(port, '127.0.0.1').on('error', () => undefined)
  await once(early, 'connect')
  early.destroy()
  expect(await exec('kafka', 'nc -z localhost 9093')).toMatchObject({ exitCode: 1 })

  await upload('kafka', {
    'jaas.conf':
      'KafkaServer { org.apache.kafka.common.security.scram.ScramLoginModule required; };',
    'start.sh': `#!/bin/bash
      zookeeper-server-start zookeeper.properties &
      kafka-configs --zookeeper localhost:2181 --alter --entity-type users --entity-name ada \\
        --add-config SCRAM-SHA-256=[password=lamp]
      export KAFKA_OPTS=-Djava.security.auth.login.config=/jaas.conf KAFKA_NUM_PARTITIONS=$((2 * 2))
      export KAFKA_ADVERTISED_LISTENERS=LOGIN://localhost:${port},BROKER://$(hostname -i):9092
      /etc/confluent/docker/run`,
  })
  await expect.poll(() => logs('kafka')).toContain('[KafkaServer id=1001] started')
  expect(await logs('kafka')).not.toContain('bash:')
  expect(await exec('kafka', 'grep -c :2385 /proc/net/tcp')).toEqual({ exitCode: 0, output: '1\n' })

  const sasl = { mechanism: 'scram-sha-256', username: 'ada', password: 'lamp' } as const
  const producer = kafkaOf({ bootstrapServers: `localhost:${port}` }, { sasl }).producer()
  onTestFinished(() => producer.disconnect())
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a', partition: 3 }] })
  await producer.disconnect()

  await call('POST /containers/kafka/restart')
  const offsets = await exec(
    'kafka',
    'kafka-get-offsets --bootstrap-server localhost:9092 --topic orders',
  )
  expect(offsets.output).toContain('orders:3:1\n')

  const { project, servers } = engine.find('kafka')
  const pid = project!.pidOf(servers[0]!)
  await engine.stop()
  expect(isAlive(pid)).toBe(false)
})

it('forms a KRaft cluster of containers that start one by one, and kills and pauses its nodes', async () => {
  const { call, run, exec, inspect } = await startDocker()
  await call('POST /networks/create', { Name: 'shop' })
  for (const id of [1, 2, 3]) {
    const env = {
      KAFKA_NODE_ID: id,
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@192.0.2.2:9093,2@192.0.2.3:9093,3@192.0.2.4:9093',
    }
    await run(`node${id}`, 'apache/kafka:4.0.0', env, hostConfig('shop'))
  }

  const topics = 'kafka-topics --bootstrap-server node1:9092 --topic orders'
  const create = `cub kafka-ready -b node1:9092 3 50 && ${topics} --create --replica-assignment 1:2:3`
  expect(await exec('node2', create)).toMatchObject({ exitCode: 0 })

  await call('POST /containers/node3/kill')
  expect((await inspect('node3')).State).toMatchObject({ Running: false, ExitCode: 137 })
  expect(await exec('node1', 'nc -z node3 9092')).toMatchObject({ exitCode: 1 })

  await call('POST /containers/node3/start')
  expect(await exec('node1', 'nc -z node3 9092')).toMatchObject({ exitCode: 0 })

  const isr = async () =>
    /Isr: (\S+)/.exec((await exec('node1', `${topics} --describe`)).output)?.[1]?.split(',')
  await expect.poll(isr).toHaveLength(3)
  await call('POST /containers/node2/pause')
  expect(await call('POST /containers/node2/exec', { Cmd: ['true'] })).toMatchObject({
    status: 409,
  })
  await call('POST /containers/node2/unpause')
  expect(await exec('node2', 'nc -z localhost 9092')).toMatchObject({ exitCode: 0 })
}, 180_000)

it('lists the brokers with kafka-metadata-shell, in the releases whose tree has /brokers', async () => {
  const { run, exec } = await startDocker()
  const env = {
    KAFKA_NODE_ID: 7,
    KAFKA_PROCESS_ROLES: 'broker,controller',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '7@localhost:9093',
  }
  await run('old', 'confluentinc/cp-kafka:7.4.0', env)
  await run('new', CONFLUENT, {}, { Cmd: ['sleep', 'infinity'] })

  const list = 'kafka-metadata-shell --snapshot /data/__cluster_metadata-0/0.log ls /brokers'
  await expect.poll(() => exec('old', list)).toEqual({ exitCode: 0, output: '7\n' })
  expect(await exec('new', list)).toMatchObject({
    exitCode: 125,
    output: expect.stringContaining('3.5 or later'),
  })
})

it('runs ZooKeeper, its brokers and Connect on a network that others cannot reach', async () => {
  const { call, run, exec, portOf, inspect, printed } = await startDocker()
  await call('POST /networks/create', { Name: 'shop' })
  const Healthcheck = { Test: ['CMD-SHELL', 'echo ruok | nc localhost 2181 | grep imok'] }
  await run('zk', 'zookeeper:3.8', {}, { Healthcheck, ...hostConfig('shop') })
  await expect.poll(async () => (await inspect('zk')).State.Health.Status).toBe('healthy')

  for (const name of ['one', 'two']) {
    const env = {
      KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${name}:9092`,
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
    }
    await run(name, 'confluentinc/cp-kafka:6.2.0', env, hostConfig('shop'))
  }
  const create =
    'kafka-topics --zookeeper localhost:2181 --create --topic orders --replica-assignment 1001:1002'
  expect(await exec('zk', `cub kafka-ready -b two:9092 2 50 && ${create}`)).toMatchObject({
    exitCode: 0,
  })

  expect(await exec('zk', 'zookeeper-shell zk:2181 ls /brokers/ids | tail -n 1')).toEqual({
    exitCode: 0,
    output: '[1001, 1002]\n',
  })
  expect(await exec('zk', 'zookeeper-shell zk:2181 deleteall /brokers; echo next')).toMatchObject({
    exitCode: 125,
    output: expect.stringMatching(/continuing without it.*next/s),
  })

  await call('POST /containers/one/stop')
  const described = await exec('two', 'kafka-topics --bootstrap-server two:9092 --describe')
  expect(described.output).toMatch(/Leader: 1002\s+Replicas: 1001,1002\s+Isr: 1002\s/)

  const worker = {
    BOOTSTRAP_SERVERS: 'two:9092',
    GROUP_ID: 1,
    CONFIG_STORAGE_TOPIC: 'c',
    OFFSET_STORAGE_TOPIC: 'o',
    STATUS_STORAGE_TOPIC: 's',
  }
  await run('connect', 'quay.io/debezium/connect:3.0', worker, hostConfig('shop', [8083]))
  const response = await fetch(`http://127.0.0.1:${await portOf('connect', 8083)}/connectors`)
  expect(await response.json()).toEqual([])

  await run('outsider', CONFLUENT, {}, { Cmd: ['sleep', 'infinity'] })
  expect(await exec('outsider', 'nc -z two 9092')).toMatchObject({ exitCode: 125 })
  expect(printed.at(-1)).toContain('two:9092 is outside the project')
}, 180_000)

it("starts Redpanda's registry at its first request, and explains no failure with a removal", async () => {
  const { engine, call, run, exec, portOf } = await startDocker()
  await run(
    'panda',
    'redpandadata/redpanda:v24.1.1',
    {},
    { Cmd: ['redpanda', 'start'], ...hostConfig('', [8081, 9644]) },
  )
  const list = () => exec('panda', 'kafka-topics --bootstrap-server localhost:9092 --list')
  expect((await list()).output.trim()).toBe('')

  const response = await fetch(`http://127.0.0.1:${await portOf('panda', 8081)}/subjects`)
  expect(await response.json()).toEqual([])
  expect((await list()).output).toContain('_schemas')

  const users = `http://127.0.0.1:${await portOf('panda', 9644)}/v1/security/users`
  const body = JSON.stringify({ username: 'ada', password: 'lamp', algorithm: 'SCRAM-SHA-256' })
  expect(await fetch(users, { method: 'POST', body })).toMatchObject({ status: 200 })
  expect(await (await fetch(users)).json()).toEqual(['ada'])

  await call('DELETE /containers/panda?force=1')
  expect((await engine.clusters[0]!.diagnose({ suite: true })).text).not.toContain('killed')
})

it('lets a registry start before its broker and ZooKeeper', async () => {
  const { call, run, portOf } = await startDocker()
  await call('POST /networks/create', { Name: 'shop' })
  const broker = [
    'KAFKA_ZOOKEEPER_CONNECT=zk:2181',
    'KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092',
    'KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1',
  ]
  await call('POST /containers/create?name=kafka', {
    Image: CONFLUENT,
    Env: broker,
    ...hostConfig('shop'),
  })
  const registry = {
    SCHEMA_REGISTRY_HOST_NAME: 'registry',
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092',
  }

  await run(
    'registry',
    'confluentinc/cp-schema-registry:7.5.0',
    registry,
    hostConfig('shop', [8081]),
  )
  await call('POST /containers/kafka/start')
  await run('zk', 'confluentinc/cp-zookeeper:7.5.0', {}, hostConfig('shop'))

  const response = await fetch(`http://127.0.0.1:${await portOf('registry', 8081)}/subjects`)
  expect(await response.json()).toEqual([])
}, 180_000)

// Testcontainers for Node can report a Kafka container as ready as soon as it has copied the script.
it('lets a Kafka tool wait for a server that the command has yet to launch', async () => {
  const { run, exec, upload } = await startDocker()
  await run('kafka', 'apache/kafka:4.1.0', {}, { Cmd: ['sh', '-c', WAIT_FOR_SCRIPT] })

  const list = 'kafka-topics.sh --bootstrap-server localhost:9092 --list'
  const early = exec('kafka', `${list} > /tmp/topics`)
  await expect.poll(() => exec('kafka', 'test -f /tmp/topics')).toMatchObject({ exitCode: 0 })
  await upload('kafka', { 'start.sh': '/etc/kafka/docker/run' })

  expect(await early).toEqual({ exitCode: 0, output: '' })
  expect(await exec('kafka', list.replace('9092', '9099'))).toMatchObject({ exitCode: 1 })
})
