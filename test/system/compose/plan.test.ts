import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { addressesOf, planProject, type Plan, type PlanOptions } from '../../../compose/plan.ts'
import { findRoute } from '../../../compose/routes.ts'
import {
  kraftService,
  projectFolder,
  type ProjectFiles,
} from '../../support/compose/project-folder.ts'

function plan(services: object, files: ProjectFiles = {}, options: Partial<PlanOptions> = {}) {
  const cwd = projectFolder({ 'compose.yaml': { services }, ...files })
  return planProject({ cwd, env: {}, scratch: cwd, warn: () => undefined, ...options })
}

const notesOf = ({ servers, skipped }: Plan) =>
  [...servers, ...skipped].flatMap(({ notes }) => notes.map(({ text }) => text)).join('\n')
const kafka = kraftService(9092)
const advertising = (address: string, environment = {}) => ({
  KAFKA_ADVERTISED_LISTENERS: `INSIDE://kafka:19092,OUTSIDE://${address}`,
  ...environment,
})
const registry = (servers: string, more = {}) => ({
  image: 'confluentinc/cp-schema-registry',
  environment: { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: servers, ...more },
})
const script = (text: string) => ({
  image: 'confluentinc/cp-kafka',
  entrypoint: ['/bin/sh', '-c'],
  command: [text.replaceAll('$', '$$$$')],
  environment: { NAMES: 'a b' },
})

describe('addresses', () => {
  const tls = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:PLAINTEXT,OUTSIDE:SSL,CONTROLLER:PLAINTEXT',
  }
  it.each<[string, object, RegExp, string?]>([
    ['a local address', kraftService(1234), /^localhost:1234$/],
    ['a container name', kraftService(1234, advertising('kafka:9092')), /^localhost:1234$/],
    [
      "another machine's address",
      kraftService(1234, advertising('192.168.99.100:1234')),
      /^localhost:1234$/,
    ],
    ['a wrong port', kraftService(1234, advertising('localhost:9092')), /^localhost:1234$/],
    ['a name in a certificate', kraftService(1234, advertising('kafka:1234', tls)), /^kafka:1234$/],
    [
      'a name for --host',
      kraftService(1234, advertising('host.docker.internal:1234')),
      /^host\.docker/,
      '0.0.0.0',
    ],
    ['no published port', kraftService(1, {}, { ports: [] }), /^localhost:\d{5}$/],
    [
      'the host network',
      kraftService(9092, {}, { ports: [], network_mode: 'host' }),
      /^localhost:9092$/,
    ],
  ])('advertises a reachable address for %s', async (_, service, expected, host) => {
    const result = await plan({ kafka: service }, {}, { host })
    const { bootstrapServers = '' } = addressesOf(result)
    expect(bootstrapServers).toMatch(expected)
    expect(result.servers[0]?.properties['advertised.listeners']).toContain(bootstrapServers)
  })

  it('publishes on loopback unless told otherwise', async () => {
    const ports = ['1:9092', '0.0.0.0:1:9092', '127.0.0.2:2:9092', '3:9999']
    const { network } = await plan({ kafka: kraftService(1, {}, { ports }) })
    expect(network.forwards.map(({ host, port }) => `${host}:${port}`)).toEqual([
      '127.0.0.1:1',
      '127.0.0.2:2',
    ])
  })

  it("routes a skipped service's name to its published port", async () => {
    const { network, servers } = await plan({
      kafka,
      db: { image: 'postgres', ports: ['15432:5432'] },
    })
    const route = (host: string, port: number) =>
      findRoute(network.routesOf(servers[0]!), { host, port })
    expect(route('DB', 5432)).toEqual({ host: '127.0.0.1', port: 15_432 })
    expect(route('host.docker.internal', 80)).toEqual({ host: '127.0.0.1', port: 80 })
    expect([route('db', 1), route('constructor', 1)]).toEqual([null, null])
  })

  it("shares the ports and names of another service's network", async () => {
    const shared = { network_mode: 'service:app', ports: [] }
    const app = { image: 'app', ports: ['1234:9092'] }
    const result = await plan({
      app,
      kafka: kraftService(1234, {}, shared),
      r: registry('app:19092'),
    })
    expect(addressesOf(result).bootstrapServers).toBe('localhost:1234')
  })

  it('keeps two clusters with the same voters apart', async () => {
    const init = script('kafka-topics --bootstrap-server other:19092 --create --topic t')
    const { clusters } = await plan({ kafka, other: kraftService(9094), init })
    expect(clusters.map(({ topics }) => [...topics.keys()])).toEqual([[], ['t']])
  })

  it('turns a dynamic quorum into a static one', async () => {
    const quorum = {
      KAFKA_CONTROLLER_QUORUM_VOTERS: null,
      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
    }
    const { servers } = await plan({
      a: kraftService(1, quorum),
      b: kraftService(2, { ...quorum, KAFKA_NODE_ID: 2 }),
    })
    expect(servers[1]?.properties['controller.quorum.voters']).toBe('1@a:9093,2@b:9093')
  })
})

describe('init commands', () => {
  const create = 'kafka-topics --bootstrap-server kafka:19092 --create'
  it.each([
    [
      `cub kafka-ready -b kafka:19092 1 20 && ${create} --topic a; ${create} --topic=b > /dev/null 2>&1`,
    ],
    [
      `# ${create} --topic x\necho ${create} --topic y\n${create} \\\n --topic 'a'\n${create} --topic "b" # z`,
    ],
    [
      `for t in $NAMES; do\n if ! kafka-topics --list | grep $t; then ${create} --topic "\${t}"; fi\ndone`,
    ],
    [`list=(\n"a"\nb\n)\nK="${create}"\nfor t in "\${list[@]}"\ndo $K --topic $t & done; wait`],
    [`make() {\n local n=$1\n ${create} --topic $n --partitions \${2:-1}\n}\nmake a\nmake b 2`],
    [
      `cat <<EOF > f\n${create} --topic x'\nEOF\nbash -ec "/opt/bin/kafka-topics.sh --zookeeper zk --create --topic a"\n. /b.sh b`,
    ],
    [
      'until rpk cluster info; do sleep 1; done; rpk -X brokers=kafka:19092 topic create a -p 1 b || true',
    ],
  ])('finds the topics of %j', async (text) => {
    const init = { ...script(text), volumes: ['./b.sh:/b.sh'] }
    const { clusters } = await plan(
      { kafka, init },
      { 'b.sh': `#!/bin/sh\r\n${create} --topic $1\r\n` },
    )
    expect([...clusters[0]!.topics.keys()]).toEqual(['a', 'b'])
  })

  it.each([
    `${create} --if-not-exists --topic a --partitions 3 --replication-factor 1 --config x=y=z`,
    'rpk topic create a -p3 --replicas=1 -c x=y=z',
  ])('reads the options of %s', async (command) => {
    const { clusters } = await plan({ kafka, init: { image: 'tools', command } })
    expect(clusters[0]?.topics.get('a')).toEqual({
      partitions: 3,
      replicationFactor: 1,
      configs: { x: 'y=z' },
    })
  })

  it.each([
    [`${create} --topic $(cat name)`, 'only a shell can compute'],
    [`while read t; do ${create} --topic $t; done < f`, 'only a shell can compute'],
    [`for i in {1..3}; do ${create} --topic t$i; done`, 'only a shell can compute'],
    [
      'kafka-topics --bootstrap-server k.example.com:9092 --create --topic a',
      'not part of this project',
    ],
    ['echo x | kafka-console-producer --topic a', 'produces records'],
    ['curl -X POST -d @c.json http://connect:8083/connectors', 'creates connectors'],
  ])('warns about %s', async (text, warning) => {
    const result = await plan({ kafka, init: script(text) })
    expect(notesOf(result)).toContain(warning)
    expect(result.clusters[0]?.topics.size).toBe(0)
  })

  it('reads hooks and health checks', async () => {
    const hooks = {
      post_start: [{ command: `${create} --topic a` }],
      healthcheck: { test: `true && ${create} --topic b` },
    }
    const { clusters } = await plan({ kafka: kraftService(1, {}, hooks) })
    expect([...clusters[0]!.topics.keys()]).toEqual(['a', 'b'])
  })

  it('reads a mounted script without an extension, but no other program', async () => {
    const create = (name: string) => `kafka-topics --create --topic ${name}`
    const files = {
      'tools/init': `#!/bin/bash\n${create('a')}`,
      'tools/python': `#!/usr/bin/env python\n${create('b')}`,
      'tools/binary': '\0'.repeat(2 ** 21),
    }
    const init = { ...script('/t/binary; /t/python; /t/init'), volumes: ['./tools:/t'] }
    const result = await plan({ kafka, init }, files)
    expect([...result.clusters[0]!.topics.keys()]).toEqual(['a'])
  })

  it('creates SCRAM users without printing their passwords', async () => {
    const add = "--add-config 'SCRAM-SHA-256=[iterations=8192,password=s3cret]'"
    const result = await plan({
      kafka,
      init: script(`kafka-configs --alter ${add} --entity-type users --entity-name u`),
    })
    expect(result.clusters[0]?.users).toEqual([
      { mechanism: 'SCRAM-SHA-256', name: 'u', password: 's3cret' },
    ])
    expect(notesOf(result)).not.toContain('s3cret')
  })
})

it('never stores data in a mount, and passes on no variable that runs code', async () => {
  const environment = {
    KAFKA_LOG_DIRS: '/data/a,/data/b',
    NODE_OPTIONS: '-r x',
    LD_PRELOAD: 'x',
    OWN: 'x',
  }
  const service = kraftService(1, environment, { volumes: ['./data:/data'] })
  const [server] = (await plan({ kafka: service }, { 'data/a/f': '' }, { dataDir: '/d' })).servers
  expect(server?.properties['log.dirs']).toBe(
    [1, 2].map((n) => join('/d', 'kafka', `logs-${n}`)).join(),
  )
  expect(Object.keys(server!.environment).filter((name) => !name.startsWith('KAFKA_'))).toEqual([
    'OWN',
  ])
})

it("maps a REST server's JAAS file and the password file that it names", async () => {
  const schemas = {
    ...registry('kafka:19092', {
      SCHEMA_REGISTRY_OPTS: '-Djava.security.auth.login.config=/etc/s/jaas',
    }),
    volumes: ['./s:/etc/s'],
  }
  const files = { 's/jaas': 'Realm { Module required file="/etc/s/users"; };', 's/users': 'u: p' }
  const { servers } = await plan({ kafka, schemas }, files)
  const jaas = readFileSync(servers[1]!.environment['SCHEMA_REGISTRY_OPTS']!.split('=')[1]!, 'utf8')
  expect(readFileSync(/file="(.*)"/.exec(jaas)![1]!, 'utf8')).toBe('u: p')
})

const authorizer = {
  KAFKA_AUTHORIZER_CLASS_NAME: 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}
const voters = (text: string, more = {}) => ({ KAFKA_CONTROLLER_QUORUM_VOTERS: text, ...more })
const pair = '1@a:9093,2@b:9093'

it.each<[string, object, RegExp]>([
  [
    'a project without Kafka',
    { db: { image: 'postgres' } },
    /no Kafka service to run\n {2}db: not a broker/,
  ],
  [
    'a missing env_file',
    { kafka: { ...kafka, env_file: 'gone' } },
    /^kafka: its env_file .*gone does not exist/,
  ],
  [
    'a port that is published twice',
    { kafka, other: kafka },
    /kafka and other both publish port 9092/,
  ],
  [
    'a quorum without a majority',
    { a: kraftService(1, voters(pair)) },
    /^a: .* but 1 of these controllers/,
  ],
  [
    'a voter on the wrong port',
    { a: kraftService(1, voters('1@a:9099')) },
    /1@a:9099 is not a controller listener/,
  ],
  [
    'two cluster IDs',
    {
      a: kraftService(1, voters(pair, { CLUSTER_ID: 'x' })),
      b: kraftService(2, voters(pair, { CLUSTER_ID: 'y', KAFKA_NODE_ID: 2 })),
    },
    /cluster IDs x and y/,
  ],
  [
    'a malformed listener',
    { a: kraftService(1, { KAFKA_LISTENERS: 'OUTSIDE:9092' }) },
    /found "OUTSIDE:9092"/,
  ],
  [
    'a dead bootstrap server',
    { kafka, r: registry('kafka:1') },
    /^r: .* no broker that would run listens there/,
  ],
  [
    'ACLs that it would not create',
    {
      kafka: kraftService(1, authorizer),
      init: script('kafka-acls --add --deny-principal User:x'),
    },
    /^init: its command creates ACLs.*--skip init/,
  ],
  [
    'a security setting',
    { kafka: kraftService(1, { KAFKA_PRINCIPAL_BUILDER_CLASS: 'Own' }) },
    /^kafka: principal.builder.class .* weaken security/,
  ],
  [
    'a script that never ends',
    { kafka, init: script('f() { f; f; f; f; }; f') },
    /too long to analyze/,
  ],
])('rejects %s', async (_, services, message) => {
  await expect(plan(services)).rejects.toThrow(message)
})
