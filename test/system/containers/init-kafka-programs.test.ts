import { readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { UnsupportedCall } from '../../../containers/model/program.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { InitContainer } from '../../support/process/init-container.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

const SERVER = '--bootstrap-server kafka:9092'
const container = new InitContainer()
let k: Cluster

function attach(target: InitContainer, cluster: Cluster): void {
  const superUser = { properties: cluster.clientConfig('java'), network: new NodeNetwork() }
  const access = { superUser, setSuperUsers: () => Promise.reject(new Error('not a project')) }
  target.serve('kafka:9092', 'broker', cluster.bootstrapServers)
  target.destinations.set('zk:2181', { kind: 'zookeeper', ...access })
  target.destinations.set('kafka:8082', { kind: 'redpanda-proxy', ...access })
  target.destinations.set('kafka:9644', { kind: 'redpanda-admin', ...access })
}

/** Returns the output of a call that must succeed. */
async function succeed(line: string, stdin = '', target = container): Promise<string> {
  const run = await target.run(line, { stdin, env: { RPK_BROKERS: 'kafka' } })
  expect([run.exitCode, run.failure], `${line}\n${run.out}${run.err}`).toEqual([0, undefined])
  return run.out
}

async function stateOf(name: string): Promise<Record<string, unknown>> {
  const [topic] = await k.admin.describeTopics([name])
  const configs = (await k.admin.configs.describe({ type: 'TOPIC', name })).filter(
    ({ source }) => source === 1,
  )
  return {
    partitions: topic?.partitions.length,
    ...Object.fromEntries(configs.map((each) => [each.name, each.value])),
  }
}

beforeAll(async () => {
  const topics = { taken: {}, avro: {}, lines: {}, keyed: { partitions: 5 } }
  k = await startCluster({ brokers: 1, registry: { allowedHosts: ['kafka'] }, topics })
  attach(container, k)
  container.serve('kafka:8081', 'registry', k.registry.url)
  container.files.set('int.avsc', '"int"')
  container.files.set('client', 'bootstrap.servers=kafka:9092')
  container.files.set(
    'topic.yml',
    '{ name: cub, partitions: 3, replicationFactor: 1, config: { retention.ms: 5 } }',
  )
  return () => k.stop()
})

it.each(
  Object.entries({
    current: [
      'kafka-topics --bootstrap-server a:1,b:1,c.invalid:1,kafka:9092 --create --topic current --partitions 3 --config retention.ms=5',
    ],
    old: [
      'kafka-topics --zookeeper zk/root --create --topic old',
      'kafka-run-class kafka.admin.TopicCommand --zookeeper=zk:2181 --alter --topic old --partitions 3 --config retention.ms=5',
    ],
    rpk: [
      'rpk --brokers kafka:9092 topic create rpk -p=3 -r -1 -c retention.ms:5 -c redpanda.remote.write=true',
    ],
    altered: [
      'rpk topic create altered --compact',
      'rpk topic add-partitions altered -n2',
      'rpk topic alter-config altered -s retention.ms=5 -d cleanup.policy',
    ],
    cub: [
      'cub kafka-ready -b kafka:9092 1 5',
      'cub ensure-topic client topic.yml 5 --create_if_not_exists',
      'cub ensure-topic client topic.yml 5',
    ],
  }),
)('creates the topic %s', async (name, lines) => {
  for (const line of lines) await succeed(line)
  expect(await stateOf(name)).toEqual({ partitions: 3, 'retention.ms': '5' })
})

it.each([
  [`kafka-topics ${SERVER} --create --topic taken`, 1, /already exists/],
  ['kafka-topics --bootstrap-server localhost:9092 --list', 1, /no broker responds at localhost/],
  [`kafka-cluster cluster-id ${SERVER}`, 0, /Cluster ID/],
  [`kafka-metadata-quorum ${SERVER} --command-config client describe --status`, 0, /LeaderId/],
  ['kafka-get-offsets --broker-list kafka:9092 --topic taken', 0, /^taken:0:0/],
  [
    'kafka-acls --authorizer-properties zookeeper.connect=zk --add --topic a --allow-principal User:a',
    0,
    /no authorizer/,
  ],
  ['rpk topic create taken', 1, /taken {2}TOPIC_ALREADY_EXISTS/],
  ['rpk topic create taken --if-not-exists --config a=b', 0, /OK\n.*--config/],
  ['rpk topic create huge -p 4294967297', 1, /invalid number/],
  ['rpk topic ls -r tak.*', 0, /^NAME {3}PARTITIONS {2}REPLICAS\ntaken {2}1 +1\n$/],
  ['rpk topic describe taken -a', 0, /cleanup.policy +delete[^]*HIGH-WATERMARK/],
  ['rpk topic describe absent', 1, /UNKNOWN_TOPIC/],
  ['rpk topic describe absent -p', 0, /^PARTITION.*\n$/],
  ['rpk topic delete absent', 0, /UNKNOWN_TOPIC/],
  ['rpk topic produce absent', 1, /UNKNOWN_TOPIC/],
  ['rpk cluster info', 0, /BROKERS\n=+\nID +HOST +PORT\n1\*/],
  ['rpk cluster health -e', 0, /Healthy: +true/],
  ['rpk cluster config set auto_create_topics_enabled true', 0, /cannot change/],
  ['rpk registry schema create s --schema int.avsc', 0, /s +1 +1 +AVRO/],
  ['rpk registry compatibility-level set s --level full', 0, /s +FULL/],
  ['curl kafka:9644/v1/cluster/health_overview', 0, /"is_healthy":true/],
  ['kcat -b kafka -L', 0, /topic "keyed" with 5 partitions/],
  ['cub kafka-ready -z zk 2 5', 1, /2 brokers; found 1/],
  ['curl kafka:8082/topics', 0, /"taken"/],
  ['curl -f -d {} kafka:8082/topics', 22, /404/],
  ['nc zk 2181', 0, /^imok$/],
])('%s exits with %i', async (line, exitCode, output) => {
  const run = await container.run(line, {
    stdin: 'ruok\n',
    env: { REDPANDA_BROKERS: 'kafka:9092' },
  })
  expect(run.out + run.err + run.warnings.join('\n')).toMatch(output)
  expect(run.exitCode).toBe(exitCode)
})

it.each([
  ['confluentinc/cp-kafka:6.2.0', 0],
  ['bitnami/kafka:latest', 0],
  ['confluentinc/cp-kafka-connect:7.0.1', 1],
  ['apache/kafka:4.3.1', 1],
])('in %s, kafka-topics --zookeeper exits with %i', async (image, exitCode) => {
  expect(await container.run('kafka-topics --zookeeper zk --list', { image })).toMatchObject({
    exitCode,
  })
})

it.each([
  [
    `kafka-avro-console-producer ${SERVER} --topic a --property schema.registry.url=http://a.invalid`,
    false,
  ],
  ['rpk cluster config set enable_sasl true -X admin.hosts=kafka', true],
  ['kcat -b kafka -e -G group a', false],
])('does not guess the result of %s', async (line, concernsSecurity) => {
  const run = container.run(line, { stdin: '1\n' })
  await expect(run).rejects.toThrow(UnsupportedCall)
  await expect(run).rejects.toMatchObject({ concernsSecurity })
})

it('changes a cluster config with the addresses of an rpk profile', async () => {
  const env = { HOME: '/home' }
  await container.run('rpk profile create local -s kafka_api.brokers=kafka', { env })
  await container.run('rpk cluster config set log_retention_ms 7000000', { env })

  expect(await succeed('rpk cluster config get log_retention_ms')).toBe('7000000\n')
})

describe('records', () => {
  it('produces with every producer', async () => {
    await succeed(
      'kafka-console-producer --broker-list kafka:9092 --topic lines --property parse.key=true',
      'a\t1\n',
    )
    await succeed("rpk topic produce lines -f '%k %v\\n' -H h:x -Z", 'b 2\nc \n')
    await succeed('kcat -b kafka -P -t lines -K: -D;', 'd:3;;4')

    expect(await succeed('kcat -b kafka -Ce -Z -t lines -f %k=%s/%h,')).toBe(
      'a=1/,b=2/h=x,c=NULL/h=x,d=3/,NULL=4/,',
    )
  })

  it("partitions kcat's keys by CRC-32", async () => {
    await succeed('kcat -b kafka -t keyed -K:', 'x:1\n')
    expect(await k.read('keyed')).toMatchObject([{ partition: 0x8cdc1683 % 5 }])
  })

  it('uses the registry by its name in the project', async () => {
    const options = `${SERVER} --topic avro --property schema.registry.url=http://kafka:8081`
    await succeed(
      `kafka-avro-console-producer ${options} --property value.schema.file=int.avsc`,
      '7\n',
    )

    expect(
      await succeed(
        `kafka-avro-console-consumer ${options} --partition 0 --offset 0 --max-messages 1`,
      ),
    ).toBe('7\n')
  })

  it.each([
    `kafka-console-producer ${SERVER} --topic taken --producer-property max.request.size=1`,
    'kafka-console-producer --bootstrap-server kafka:1 --topic taken',
    'rpk topic produce taken -X brokers=kafka',
  ])('reports the record that %s loses with exit code 0', async (line) => {
    expect(await container.run(line, { stdin: 'no newline' })).toMatchObject({
      exitCode: 0,
      failure: expect.any(String),
    })
  })

  it.each([
    `kafka-console-consumer ${SERVER} --topic a`,
    'kcat -b kafka -J -G group a',
    'rpk topic consume a',
  ])('treats %s as an endless sleep', async (line) => {
    expect(await container.run(line)).toMatchObject({ sleepsMs: [Infinity] })
  })

  it('ends a waiting consumer when the call is aborted', async () => {
    const line = `kafka-console-consumer ${SERVER} --topic taken --max-messages 1`
    await expect(container.run(line, { signal: AbortSignal.timeout(50) })).rejects.toThrow(
      /aborted/,
    )
  })
})

describe('with TLS, SASL and ACLs', () => {
  const secured = new InitContainer()
  const folder = new ServerFolder()
  const hostFile = join(folder.path, 'ca.pem')
  let cluster: Cluster

  beforeAll(async () => {
    cluster = await startCluster({
      brokers: 1,
      security: { tls: true, users: { root: 'secret' }, superUsers: ['root'] },
    })
    attach(secured, cluster)
    secured.serve('localhost:9092', 'broker', cluster.bootstrapServers)

    const config = cluster.clientConfig('java')
    const ca = config['ssl.truststore.certificates'] ?? ''
    writeFileSync(hostFile, ca)
    secured.files.set('/ca.pem', ca).set('/jaas', `KafkaClient { ${config['sasl.jaas.config']} };`)
    secured.files.set(
      '/client',
      [
        'security.protocol=SASL_SSL',
        'sasl.mechanism=PLAIN',
        'config.providers=env',
        'config.providers.env.class=EnvVarConfigProvider',
        'ssl.truststore.location=${env:STORE}',
      ].join('\n'),
    )
    return async () => {
      await cluster.stop()
      folder[Symbol.dispose]()
    }
  })

  it.each([
    ["the script's files", 'localhost', '/client', '/ca.pem', /^Cluster ID/],
    ['a name that the certificate lacks', 'kafka', '/client', '/ca.pem', /handshake failed/],
    ["this machine's trust store", 'localhost', '/client', hostFile, /ENOENT/],
    ["this machine's config file", 'localhost', hostFile, '/ca.pem', /ca\.pem\n$/],
  ])('runs a tool with %s', async (_, host, file, store, output) => {
    const env = { STORE: store, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas' }
    const run = await secured.run(
      `kafka-cluster cluster-id --bootstrap-server ${host}:9092 --command-config ${file}`,
      { env },
    )
    expect(run.out + run.err).toMatch(output)
  })

  it('gives up on a listener that keeps closing the connection', async () => {
    const run = await secured.run(`kafka-topics ${SERVER} --list`)
    expect(run).toMatchObject({ exitCode: 1, err: expect.stringContaining('security.protocol') })
  })

  it('creates users and ACLs', async () => {
    const rpk = 'rpk -X brokers=localhost -X tls.ca=/ca.pem'
    for (const line of [
      'rpk acl user create ann -p a,b',
      'rpk security user create gone --password x',
      'rpk security user delete gone',
      'curl kafka:9644/v1/security/users -d {"username":"cy","password":"c","algorithm":"SCRAM-SHA-512"}',
      'kafka-configs --zookeeper zk --alter --user bob --add-config SCRAM-SHA-256=[password=b],SCRAM-SHA-512=[iterations=4096,password=b]',
      'kafka-acls --authorizer-properties zookeeper.connect=zk --add --allow-principal User:bob --topic pay-1',
      `${rpk} --user root --password secret acl create --allow-principal ann --operation create,read --topic pay --resource-pattern-type prefixed`,
      `${rpk} -X user=ann -X pass=a,b topic create pay-1`,
      'kcat -b kafka -t pay-1 -X security.protocol=sasl_ssl -X ssl.ca.location=/ca.pem -X sasl.mechanisms=SCRAM-SHA-512 -X sasl.username=bob -X sasl.password=b',
    ])
      await succeed(line, 'paid', secured)

    expect(await cluster.read('pay-1')).toMatchObject([{ value: 'paid' }])
    expect(await succeed('rpk acl user list', '', secured)).toMatch(/ann\nbob\ncy\n(?!gone)/)
    expect(
      await succeed(`${rpk} -X user=root -X pass=secret acl list --operation read`, '', secured),
    ).toMatch(/ERROR\nUser:ann +\* +TOPIC +pay +PREFIXED +READ +ALLOW\n$/)

    const denied = await secured.run(
      `${rpk} -X user=ann -X pass=a,b acl create --deny-principal bob --operation all --cluster`,
    )
    expect(denied).toMatchObject({
      change: 'acls',
      failure: expect.stringContaining('AUTHORIZATION_FAILED'),
    })
  })
})

it("keeps this process's files and streams out of the programs' code", () => {
  const root = join(import.meta.dirname, '../../../cli')
  const folders = [root, join(root, '../containers/programs')]
  const files = new Set([join(root, 'container-tools/index.ts')])
  const direct: string[] = []

  for (const file of files) {
    const text = readFileSync(file, 'utf8')
    if (/node:(fs|child_process)|process\.(env|std|exit)|real\/(input|properties)-file/.test(text))
      direct.push(relative(root, file))
    for (const [, path = ''] of text.matchAll(/'(\.[^']*\.ts)'/g)) {
      const target = join(file, '..', path)
      if (folders.some((folder) => target.startsWith(folder))) files.add(target)
    }
  }

  // These serve only the tools that run from the command line.
  expect(direct.sort()).toEqual([
    'environment.ts',
    'kafka-tool.ts',
    'print-problem.ts',
    'shutdown.ts',
    'tool-host.ts',
  ])
})
