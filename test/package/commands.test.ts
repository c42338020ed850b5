// Runs every command of the installed CLI against an installed `kafkette server`. The steps run in
// order and build on each other. Options and output formats are tested in test/system/cli.
// @module-tag core
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Admin } from '@platformatic/kafka'
import { beforeAll, describe, expect, it, vi } from 'vitest'
import { COMMANDS } from '../../cli/commands.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { ROOT } from '../../tools/build/manifest.ts'
import { PATIENCE_MS } from '../support/eventually.ts'
import { UserProject } from './support/user-project.ts'

const STEPS: [command: string, args: string, output: RegExp][] = [
  ['storage', 'info -c server.properties', /Found metadata/],
  ['topics', '$B --create --topic orders', /Created topic orders/],
  ['topics', "$B --list --topic '(?i)ORD.*'", /^orders$/m],
  ['console-producer', '$B --topic orders < orders.txt', /^$/],
  [
    'console-consumer',
    '$B --topic orders --group shipping --from-beginning --max-messages 2',
    /two books\na lamp\n/,
  ],
  ['get-offsets', '$B --topic orders', /^orders:0:2$/m],
  ['dump-log', '--print-data-log --files data/orders-0/*.log', /payload: a lamp/],
  ['delete-records', '$B --offset-json-file delete.json', /low_watermark: 1/],
  ['configs', '$B --topic orders --describe --all', /cleanup\.policy=delete/],
  [
    'client-metrics',
    '$B --alter --name all --interval 1000',
    /Altered client metrics config for all/,
  ],
  [
    'acls',
    '$B --add --allow-principal User:alice --consumer --topic orders --group shipping',
    /principal=User:alice, host=\*, operation=READ/,
  ],
  ['consumer-groups', '$B --describe --group shipping', /shipping +orders +0 +2 +2 +0/],
  ['console-share-consumer', '$B --topic orders --timeout-ms 1', /Processed a total of 0/],
  ['share-groups', '$B --list --state', /GROUP +STATE/],
  ['streams-groups', '$B --list --state', /GROUP +STATE/],
  [
    'streams-application-reset',
    '$B --application-id app --input-topics orders --dry-run',
    /Topic: orders Partition: 0/,
  ],
  ['groups', '$B --list', /shipping +Classic/],
  ['transactions', '$B describe-producers --topic orders --partition 0', /ProducerId/],
  ['reassign-partitions', '$B --list', /No partition reassignments found/],
  [
    'leader-election',
    '$B --election-type preferred --topic orders --partition 0',
    /already elected/,
  ],
  ['log-dirs', '$B --describe', /"partition":"orders-0"/],
  ['cluster', 'cluster-id $B', /Cluster ID: \S{22}/],
  ['metadata-quorum', '$B describe --status', /LeaderId: +1/],
  ['features', '$B describe', /metadata\.version/],
  ['broker-api-versions', '$B', /Produce\(0\)/],
  [
    'producer-perf-test',
    '$B --topic perf --num-records 100 --record-size 10 --throughput -1',
    /^100 records sent/m,
  ],
  ['consumer-perf-test', '$B --topic perf --num-records 100', /, 0\.0010, [\d.]+, 100, /],
  [
    'e2e-latency',
    '$B --topic perf --num-records 5 --producer-acks 1 --record-size 10',
    /^Avg latency/m,
  ],
  ['verifiable-producer', '$B --topic numbers --max-messages 2', /"sent":2,"acked":2/],
  [
    'verifiable-consumer',
    '$B --topic numbers --group-id counting --max-messages 2',
    /"offset":2\}\],"success":true/,
  ],
  ['bench', '$B --warm-up 0 --runs 1 --max-bytes 1MiB', /acknowledged records are in the log/],
  [
    'connect-internal-topics',
    'create --worker-config storage-topics.properties',
    /Created internal topic: worker-status/,
  ],
  ['completion', 'bash', /console-consumer/],
  [
    'start',
    '--tls --connect 1 --control-port 0 --log-level debug -- printenv',
    /^KAFKETTE_CONTROL_URL=http/m,
  ],
]

let project: UserProject
let address: string

beforeAll(async () => {
  project = await UserProject.shared()
  const [port, controllerPort] = [await findFreePort(), await findFreePort()]
  address = `127.0.0.1:${port}`
  project.write('orders.txt', 'two books\na lamp\n')
  const storage = ['config', 'offset', 'status'].map(
    (each) => `${each}.storage.topic=worker-${each}\n${each}.storage.replication.factor=1`,
  )
  project.write(
    'storage-topics.properties',
    [`bootstrap.servers=${address}`, ...storage].join('\n'),
  )
  project.write('delete.json', {
    version: 1,
    partitions: [{ topic: 'orders', partition: 0, offset: 1 }],
  })
  project.write(
    'server.properties',
    `process.roles=broker,controller
    node.id=1
    listeners=PLAINTEXT://${address},CONTROLLER://127.0.0.1:${controllerPort}
    controller.listener.names=CONTROLLER
    controller.quorum.voters=1@127.0.0.1:${controllerPort}
    offsets.topic.replication.factor=1
    group.initial.rebalance.delay.ms=0
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:ANONYMOUS
    log.dirs=data`,
  )
  await project.run('kafkette storage format -c server.properties -t MkU3OEVBNTcwNTJENDM2Qg')
  const server = project.start('kafkette server --ready-file ready server.properties')
  await vi.waitFor(() => project.read('ready'), PATIENCE_MS)
  return () => server[Symbol.asyncDispose]()
})

it.each(STEPS)('kafkette %s %s', async (command, args, output) => {
  const script = `kafkette ${command} ${args.replace('$B', `--bootstrap-server ${address}`)}`
  expect(await project.run(script)).toMatch(output)
})

it('the server finds its configuration descriptions', async ({ onTestFinished }) => {
  const admin = new Admin({ clientId: 'test', bootstrapBrokers: [address] })
  onTestFinished(() => admin.close())
  const [topic] = await admin.describeConfigs({
    resources: [{ resourceType: 2, resourceName: 'orders', configurationKeys: ['retention.ms'] }],
    includeDocumentation: true,
  })
  expect(topic?.configs[0]?.documentation).toMatch(/\w+ \w+/)
})

it('server-stop stops a server that was started under the name of its script', async () => {
  const [port, controllerPort] = [await findFreePort(), await findFreePort()]
  project.write(
    'stopped.properties',
    `process.roles=broker,controller
    node.id=7
    listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}
    controller.listener.names=CONTROLLER
    controller.quorum.voters=7@127.0.0.1:${controllerPort}
    log.dirs=stopped-data`,
  )
  // With its own cache directory, server-stop cannot find any other server.
  const kafkette = 'XDG_CACHE_HOME="$PWD/stopped-cache" kafkette'
  await using server = project.start(
    `${kafkette} kafka-server-start.sh stopped.properties --format`,
  )
  await vi.waitFor(() => expect(server.output).toMatch(/^ready/m), PATIENCE_MS)

  expect(await project.run(`${kafkette} kafka-server-stop.sh`)).toContain('stopped node 7')
  expect(await server.exited).toBe(0)
})

describe('kafkette schema-registry', () => {
  let url: string

  beforeAll(async () => {
    url = `http://127.0.0.1:${await findFreePort()}`
    project.write(
      'registry.properties',
      `kafkastore.bootstrap.servers=${address}\nlisteners=${url}`,
    )
    const registry = project.start('kafkette schema-registry registry.properties')
    await vi.waitFor(() => expect(registry.output).toContain(`registry at ${url}`), PATIENCE_MS)
    return () => registry[Symbol.asyncDispose]()
  })

  it.each([
    ['Avro', '{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}'],
    ['json.JsonSchema', '{"properties":{"id":{"type":"integer"}}}'],
    ['protobuf.Protobuf', 'syntax = "proto3"; message Order { int32 id = 1; }'],
  ])('serves the console tools with %sMessageReader', async (format, schema) => {
    const target = `--bootstrap-server ${address} --topic ${format}`
    const prefix = `io.confluent.kafka.formatter.${format}Message`
    const output = await project.run(`
      export SCHEMA_REGISTRY_URL=${url}
      echo '{ "id": 7 }' | kafkette console-producer ${target} --line-reader ${prefix}Reader \\
        --reader-property 'value.schema=${schema}'
      kafkette console-consumer ${target} --formatter ${prefix}Formatter \\
        --partition 0 --from-beginning --max-messages 1`)
    expect(output).toMatch(/^\{"id":7\}$/m)
  })
})

describe('the MirrorMaker commands', () => {
  let target: string

  beforeAll(async () => {
    const port = await findFreePort()
    target = `127.0.0.1:${port}`
    const page = readFileSync(join(ROOT, 'docs/reference/mirror-maker.md'), 'utf8')
    const [, example = ''] = /```properties\n([^`]+)/.exec(page) ?? []
    project.write(
      'mm2.properties',
      example.replace('localhost:9092', address).replace('localhost:9192', target),
    )
    project.write(
      'source.properties',
      `bootstrap.servers=${address}\ngroup.id=mirror\nauto.offset.reset=earliest`,
    )
    project.write('target.properties', `bootstrap.servers=${target}`)
    const cluster = project.start(`kafkette start --brokers 1 --port ${port} --data-dir backup`)
    await vi.waitFor(() => expect(cluster.output).toContain('ready'), PATIENCE_MS)
    return () => cluster[Symbol.asyncDispose]()
  })

  it.each([
    ['connect-mirror-maker', 'mm2.properties', 'primary.orders'],
    [
      'mirror-maker',
      '--consumer.config source.properties --producer.config target.properties --include orders',
      'orders',
    ],
  ])('kafkette %s copies a topic', async (command, args, topic) => {
    await using mirror = project.start(`kafkette ${command} ${args}`)
    await vi.waitFor(() => expect(mirror.output).toContain('ready'), PATIENCE_MS)
    const output = await project.run(
      `kafkette console-consumer --bootstrap-server ${target} --topic ${topic} \\
        --partition 0 --from-beginning --max-messages 1`,
    )
    expect(output).toMatch(/^a lamp$/m)
  })
})

it('every command has a test', () => {
  const tested = [
    'schema-registry',
    'connect-mirror-maker',
    'mirror-maker',
    'server-stop',
    // Other files in this folder run these commands.
    'compose',
    'containers',
    'status',
    'stop',
    'demo',
    'docs',
    'exercise',
    'lag-monitor',
    'chaos',
    'init',
    'scenario',
    'server',
    'connect',
    'connect-standalone',
    'connect-distributed',
    ...STEPS.map(([name]) => name),
  ]
  const all = Object.values(COMMANDS).flatMap((group) => Object.keys(group))
  expect(new Set(tested)).toEqual(new Set(all))
})
