import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kraftService, projectFolder, scriptService } from '../../support/compose/project-folder.ts'
import { kafkette } from '../../support/process/cli-process.ts'

const SERVER = '--bootstrap-server kafka:19092'
const CREATE = `kafka-topics ${SERVER} --create --topic`
const GRANT = '--add --allow-principal User:app --operation Read --topic payroll'
const OPEN_BY_DEFAULT = {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true',
}

function compose(folder: string, ...args: string[]) {
  const cli = kafkette('compose', '-f', join(folder, 'compose.yaml'), '--json', ...args)
  onTestFinished(() => cli.stop())
  return cli
}

async function connect(cli: ReturnType<typeof compose>, config: Partial<KafkaConfig> = {}) {
  const ready = JSON.parse((await cli.text(/.*\n/))[0]) as {
    bootstrapServers: string
    connectUrl: string
  }
  const brokers = [ready.bootstrapServers]
  const admin = new Kafka({
    brokers,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 20_000,
    ...config,
  }).admin()
  onTestFinished(() => admin.disconnect())
  return { ...ready, admin }
}

it('runs the scripts of a project in order, and names those that do not finish', async () => {
  const produce = (topic: string) => `echo x | kafka-console-producer ${SERVER} --topic ${topic}`
  const connector = {
    'connector.class': 'MirrorHeartbeatConnector',
    'source.cluster.alias': 'a',
    'heartbeats.topic.replication.factor': '1',
    'target.cluster.bootstrap.servers': 'kafka:19092',
  }
  const services = {
    seed: scriptService(produce('t-orders'), { depends_on: ['topics'] }),
    late: scriptService(`sleep 900; ${produce('t-orders')}`),
    retrying: scriptService(
      `kafka-topics ${SERVER} --list | grep t-orders && ${CREATE} t-retried`,
      { restart: 'on-failure' },
    ),
    topics: { build: 'topics' },
    partial: scriptService(`${CREATE} fine; ${CREATE} wide --replication-factor 9; true`),
    broken: scriptService(`\n${CREATE} t-guess$(python3 suffix.py)`),
    guessing: scriptService(produce('t-guess'), { depends_on: ['broken'] }),
    lost: scriptService('kafka-topics --bootstrap-server kafka:1 --create --topic t-lost'),
    kafka: kraftService(
      await findFreePort(),
      {},
      {
        post_start: [
          { command: 'kafka-topics.sh --bootstrap-server localhost:9092 --create --topic t-hook' },
        ],
        healthcheck: { test: `${CREATE} t-check --if-not-exists` },
      },
    ),
    connect: scriptService(
      `/docker-entrypoint.sh start &
      until (echo > /dev/tcp/localhost/8083); do sleep 5; done
      curl -X PUT localhost:8083/connectors/pulse/config --json '${JSON.stringify(connector)}'
      curl -X PUT localhost:8083/connectors/far/config --json '{"connection.url":"http://a.invalid"}'
      sleep infinity`,
      {
        image: 'debezium/connect',
        environment: {
          BOOTSTRAP_SERVERS: 'kafka:19092',
          CONFIG_STORAGE_TOPIC: 'c',
          OFFSET_STORAGE_TOPIC: 'o',
          STATUS_STORAGE_TOPIC: 's',
        },
      },
    ),
  }
  const cli = compose(
    projectFolder({
      'compose.yaml': { services },
      'topics/Dockerfile': 'FROM apache/kafka\nWORKDIR /app\nCOPY *.sh list ./\nCMD ["./run.sh"]',
      'topics/run.sh': `apk add jq; getent hosts kafka; sleep 30\nwhile read n p; do /opt/kafka/bin/${CREATE} $n --partitions $p; done < list`,
      'topics/list': 't-orders 3\n',
    }),
  )
  const { admin, connectUrl } = await connect(cli)

  const topics = (await admin.listTopics()).filter((name) => name.startsWith('t-'))
  expect(topics.sort()).toEqual(['t-check', 't-hook', 't-orders', 't-retried'])
  const offsets = await admin.fetchTopicOffsets('t-orders')
  expect([offsets.length, offsets.reduce((sum, { high }) => sum + Number(high), 0)]).toEqual([3, 2])
  expect(await (await fetch(`${connectUrl}/connectors`)).json()).toEqual(['pulse'])

  const { stderr } = cli
  expect(stderr).toContain('broken | warning: command, line 2: Kafkette cannot run python3')
  expect(stderr).toContain('partial | the script had errors in its topics')
  expect(stderr).toMatch(/far\/config returned 403.*--trust-connectors/)
  expect(stderr).toContain('no server listens at kafka:1')
})

it.each(['script', 'server'])('fails if a %s needs a script that has failed', async (kind) => {
  const depends_on = { lost: { condition: 'service_completed_successfully' } }
  const services = {
    lost: scriptService('kafka-topics --bootstrap-server kafka:1 --create --topic t-lost'),
    ...(kind === 'script' && { blocked: scriptService(`${CREATE} t-blocked`, { depends_on }) }),
    kafka: kraftService(await findFreePort(), {}, kind === 'server' ? { depends_on } : {}),
  }
  const { code, stderr } = await compose(projectFolder({ 'compose.yaml': { services } })).exited

  expect(code).toBe(2)
  expect(stderr).toMatch(/(blocked|kafka) needs lost to complete successfully.*\n.*--skip lost/)
})

it('has the ACLs of a script, also when its second run fails on an existing topic', async () => {
  const init = scriptService(
    `set -e; ${CREATE} public; ${CREATE} payroll; r=$(kafka-acls ${SERVER} ${GRANT} $(cat /more.txt))`,
    { volumes: ['./more.txt:/more.txt'] },
  )
  const services = { kafka: kraftService(await findFreePort(), OPEN_BY_DEFAULT), init }
  const folder = projectFolder({ 'compose.yaml': { services }, 'more.txt': '' })

  for (let run = 0; run < 2; run += 1) {
    const cli = compose(folder, '--data-dir', join(folder, 'data'))
    expect(await (await connect(cli)).admin.listTopics()).toEqual(['public'])
    await cli.stop()
  }

  writeFileSync(join(folder, 'more.txt'), '--topic public')
  expect((await compose(folder, '--data-dir', join(folder, 'data')).end()).code).toBe(2)
})

it('does not start after an ACL command has failed', async () => {
  const script = `kafka-acls --bootstrap-server kafka:1 ${GRANT} || true`
  const services = {
    kafka: kraftService(await findFreePort(), OPEN_BY_DEFAULT),
    init: scriptService(script),
  }
  const { code, stderr } = await compose(projectFolder({ 'compose.yaml': { services } })).end()

  expect(code).toBe(2)
  expect(stderr).toMatch(/init: ACLs, users .*\n +command, line 1: [^]*--skip init/)
})

it("replaces Redpanda's superusers while it runs", async () => {
  const port = await findFreePort()
  const services = {
    kafka: {
      image: 'redpandadata/redpanda',
      ports: [`${port}:${port}`],
      command: `redpanda start --kafka-addr 0.0.0.0:${port} --advertise-kafka-addr localhost:${port}
        --set redpanda.enable_sasl=true --set redpanda.superusers=[old]`,
    },
    init: scriptService(`export RPK_BROKERS=kafka:${port} RPK_PASS=secret
      for user in old new; do rpk acl user create $user -p secret; done
      rpk cluster config set superusers '["new"]'
      for user in old new; do rpk topic create $user -X user=$user; done`),
  }
  const { admin } = await connect(compose(projectFolder({ 'compose.yaml': { services } })), {
    sasl: { mechanism: 'scram-sha-256', username: 'new', password: 'secret' },
  })

  expect((await admin.listTopics()).filter((name) => !name.startsWith('_'))).toEqual(['new'])
})

it('creates the users that a broker needs before it starts', async () => {
  const port = await findFreePort()
  const format = 'kafka-storage format --add-scram "SCRAM-SHA-256=[name=a,password=$SECRET]"'
  const add = (user: string) =>
    `kafka-configs --zookeeper zk:2181 --alter --entity-type users --entity-name ${user} --add-config SCRAM-SHA-256=[password=s3cret]`
  const services = {
    zk: { image: 'zookeeper' },
    stopped: scriptService(`python3 check.py && ${add('c')}`),
    users: scriptService(
      `cub zk-ready zk:2181 9 && ${add('broker')} && nc -z kafka ${port} && ${add('b')}`,
      { image: 'confluentinc/cp-kafka:7.5.0' },
    ),
    kafka: scriptService(
      `keytool -genkeypair && /etc/confluent/docker/bash-config && echo '${format}' >> /etc/confluent/docker/ensure; exec /etc/confluent/docker/run`,
      {
        ports: [`${port}:${port}`],
        environment: {
          SECRET: 's3cret',
          KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
          KAFKA_ADVERTISED_LISTENERS: `SASL_PLAINTEXT://localhost:${port}`,
          KAFKA_SECURITY_INTER_BROKER_PROTOCOL: 'SASL_PLAINTEXT',
          KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-256',
          KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
          KAFKA_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___256_SASL_JAAS_CONFIG:
            'org.apache.kafka.common.security.scram.ScramLoginModule required username="broker" password="s3cret";',
        },
      },
    ),
  }
  const cli = compose(projectFolder({ 'compose.yaml': { services } }))

  for (const username of ['broker', 'a', 'b']) {
    const { admin } = await connect(cli, {
      sasl: { mechanism: 'scram-sha-256', username, password: 's3cret' },
    })
    expect(await admin.listTopics()).toEqual([])
  }
  expect(cli.stderr).toMatch(/stopped .*users that it did not create cannot log in/)
  expect(cli.stderr).not.toContain('s3cret')
})
