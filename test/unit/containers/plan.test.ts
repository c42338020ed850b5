import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { OLDEST_RELEASE_SETTING, RELEASE_SETTING } from '../../../broker/index.ts'
import { describePlan } from '../../../cli/compose/plan-output.ts'
import { findTarget } from '../../../containers/init/targets.ts'
import { addressesOf, type ProjectPlan } from '../../../containers/servers/plan.ts'
import { findRoute } from '../../../containers/network/routes.ts'
import { plan } from '../../support/compose/offline-plan.ts'
import { KEY_STORE, kraftService, scriptService } from '../../support/compose/project-folder.ts'

const notesOf = ({ servers, skipped }: ProjectPlan) =>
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

describe('addresses', () => {
  const tls = {
    ...KEY_STORE,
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
    const { clusters } = await plan({ kafka, other: kraftService(9094) })
    expect(clusters.map(({ nodes }) => nodes.map(({ service }) => service.name))).toEqual([
      ['kafka'],
      ['other'],
    ])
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

describe('init services', () => {
  const create = 'kafka-topics --bootstrap-server kafka:19092 --create --topic a'
  const files = {
    's/make.sh': create,
    's/make': create,
    's/main.sh': '"$(dirname "$0")/make.sh"',
    's/make.py': 'admin.create_topics([])',
  }
  const volumes = ['./s:/s']

  it.each<object>([
    { image: 'tools', command: create },
    { image: 'redpandadata/redpanda', command: 'topic create a' },
    { image: 'curlimages/curl:8.1.0', command: '-d @c.json http://connect:8083/connectors' },
    { image: 'edenhill/kcat:1.7.1', command: '-b kafka:19092 -P -t a /records' },
    { image: 'alpine', volumes, entrypoint: '/s/main.sh' },
    { image: 'alpine', volumes, working_dir: '/s', command: './make' },
    scriptService('for f in /s/*.sh; do sh $f; done', { image: 'alpine', volumes }),
    scriptService('cd /s && ./make', { image: 'alpine', volumes }),
    scriptService('cd /s && sh make.sh', { image: 'alpine', volumes }),
    scriptService('curl -d @c.json $URL', { environment: { URL: 'connect:8083/connectors' } }),
  ])('runs %j', async (job) => {
    const { scripts } = await plan({ kafka, job }, files)
    expect(scripts.map(({ service }) => service.name)).toEqual(['job'])
  })

  it.each<object>([
    { job: { image: 'streamthoughts/jikkou', command: 'apply' } },
    { job: { image: 'python', volumes, command: 'python /s/make.py' } },
    { job: { image: 'hashicorp/terraform', command: 'apply', depends_on: ['kafka'] } },
    { 'create-topics': { image: 'own' } },
    { job: { image: 'own', restart: 'no', environment: { BROKERS: 'kafka:19092' } } },
    {
      job: { image: 'own', command: '--brokers=kafka:19092' },
      app: { image: 'own', depends_on: { job: { condition: 'service_completed_successfully' } } },
    },
  ])('warns that it cannot run %j', async (services) => {
    expect(notesOf(await plan({ kafka, ...services }, files))).toContain('appears to set up Kafka')
  })

  it('resolves the address that an unpublished broker advertises', async () => {
    const planned = await plan({ kafka: { ...kafka, ports: [] }, job: scriptService(create) })
    const [endpoint] = planned.network.endpoints.get(planned.servers[0]!)!

    expect(findTarget(planned, planned.scripts[0]!.service, endpoint!).kind).toBe('listener')
  })

  it("warns that a connector's database has no published port", async () => {
    const job = scriptService(`curl -d '{"database.hostname": "db"}' connect:8083/connectors`)
    expect(notesOf(await plan({ kafka, job, db: { image: 'postgres' } }))).toContain(
      'until its port is published',
    )
  })

  it('does not take the files in a mounted data directory for scripts', async () => {
    const exporter = {
      image: 'prom/node-exporter',
      command: '--path.procfs=/host',
      volumes: ['./d:/host'],
    }
    expect(
      (await plan({ kafka, exporter }, { 'd/history': create, 'd/old.sh': create })).scripts,
    ).toEqual([])
  })

  it("rejects a restriction that a script of Bitnami's image adds to the settings", async () => {
    const bitnami = {
      image: 'bitnami/kafka:3.6',
      environment: { KAFKA_CFG_ZOOKEEPER_CONNECT: 'zk:2181' },
      volumes: ['./s:/docker-entrypoint-initdb.d'],
    }
    const script = 'echo authorizer.class.name=kafka.security.authorizer.AclAuthorizer >> $FILE'

    await expect(plan({ bitnami }, { 's/a.sh': script })).rejects.toThrow(
      'sets authorizer.class.name',
    )
  })

  it('lists Kafka clients and unsupported servers apart from unrelated services', async () => {
    const app = { image: 'own', environment: { BROKERS: 'kafka:19092' } }
    const text = describePlan(
      await plan({ kafka, app, schemas: { image: 'apicurio/apicurio-registry-mem' } }),
    )

    expect(text).toMatch(/app +a Kafka client/)
    expect(text).not.toContain('not a broker')
  })

  it("uses the JAAS file that a broker's command generates, unless it is a guess", async () => {
    const environment = {
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
        'INSIDE:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_OPTS: '-Djava.security.auth.login.config=/tmp/jaas.conf',
    }
    const template =
      'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a="@"; };'
    const planWith = (password: string) => {
      const script = `sed s/@/${password}/ /s/a.conf > /tmp/jaas.conf; /etc/confluent/docker/run`
      return plan(
        { kafka: kraftService(9092, environment, scriptService(script, { volumes })) },
        { 's/a.conf': template },
      )
    }

    expect(Object.values((await planWith('b')).servers[0]!.properties).join()).toMatch(
      /user_a\W+b\W/,
    )
    await expect(planWith('$(vault read)')).rejects.toThrow('/tmp/jaas.conf does not exist')
  })

  it('prints one line for all unrelated services', async () => {
    const planned = await plan({
      kafka: { ...kafka, depends_on: ['kafka-setup'] },
      'kafka-setup': { image: 'busybox', command: 'chown 1000 /data' },
      app: scriptService('cub kafka-ready -b kafka:19092 1 20 && java -jar app.jar'),
      'view-init': { image: 'postgres', depends_on: ['kafka'], command: 'psql -f init.sql' },
    })

    expect(describePlan(planned)).toMatch(
      / kafka-setup, view-init +not a broker.*\nskip +app +a Kafka client.*\n$/,
    )
    expect(describePlan(planned)).not.toContain('warning')
  })

  it.each([
    ['kafka', 19_092, 'listener'],
    ['host.docker.internal', 9092, 'listener'],
    ['kafka', 1, 'closed'],
    ['localhost', 15_432, 'closed'],
    ['db', 5432, 'skipped'],
    ['host.docker.internal', 22, 'external'],
    ['example.com', 9092, 'external'],
  ])('resolves %s:%d as %s', async (host, port, kind) => {
    const db = { image: 'postgres', ports: ['15432:5432'] }
    const planned = await plan({ kafka, db, job: scriptService(create) })

    expect(findTarget(planned, planned.scripts[0]!.service, { host, port }).kind).toBe(kind)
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
      kafka: kraftService(1, { ...authorizer, KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true' }),
      init: { image: 'streamthoughts/jikkou', command: 'apply -f acls.yaml' },
    },
    /^init: .*topics without ACLs are open\n.*--skip init/,
  ],
  [
    'a security setting',
    { kafka: kraftService(1, { KAFKA_PRINCIPAL_BUILDER_CLASS: 'Own' }) },
    /^kafka: principal.builder.class .* weaken security/,
  ],
])('rejects %s', async (_, services, message) => {
  await expect(plan(services)).rejects.toThrow(message)
})

describe('releases', () => {
  const broker = (image: string, environment = {}) => ({
    image,
    environment: { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', ...environment },
  })
  const valuesOf = ({ clusters }: ProjectPlan, name: string) =>
    clusters.flatMap(({ nodes }) => nodes.map(({ properties }) => properties[name]))

  it.each(['confluentinc/cp-kafka:6.2.1', 'bitnami/kafka:2', 'redpandadata/redpanda'])(
    'prefers --protocol to the variable, and the variable to %s',
    async (image) => {
      const services = { a: broker(image, { KAFKA_KAFKETTE_PROTOCOL_VERSION: '7.6' }) }

      const planned = await plan(services)
      expect(valuesOf(planned, RELEASE_SETTING)).toEqual(['3.6'])
      expect(notesOf(planned)).toContain(
        'Kafka 3.6, because KAFKA_KAFKETTE_PROTOCOL_VERSION is 7.6',
      )
      expect(notesOf(planned)).not.toMatch(/ignoring.*KAFKETTE|does not have/)

      const overridden = await plan(services, {}, { protocol: '4.0.1' })
      expect(valuesOf(overridden, RELEASE_SETTING)).toEqual(['4.0'])
    },
  )

  it.each([
    ['7.5.0', 'true'],
    ['8.0.0', undefined],
  ])('selects ZooKeeper mode if the release has it (%s)', async (tag, value) => {
    const planned = await plan({ a: broker(`confluentinc/cp-kafka:${tag}`) })

    expect(valuesOf(planned, 'kafkette.zookeeper.mode')).toEqual([value])
  })

  it('limits only a cluster with mixed tags to its oldest release', async () => {
    const planned = await plan({
      a: broker('confluentinc/cp-kafka'),
      b: broker('confluentinc/cp-kafka:7.5.0'),
      c: broker('confluentinc/cp-kafka:6.2.1', { KAFKA_ZOOKEEPER_CONNECT: 'other:2181' }),
    })
    expect(valuesOf(planned, OLDEST_RELEASE_SETTING)).toEqual(['3.5', '3.5', undefined])
  })

  it('keeps a setting that Kafka 4 removed if the release has it', async () => {
    const name = 'inter.broker.protocol.version'
    const services = {
      a: broker('wurstmeister/kafka', { KAFKA_INTER_BROKER_PROTOCOL_VERSION: '2.8' }),
    }

    expect(valuesOf(await plan(services), name)).toEqual(['2.8'])
    expect(valuesOf(await plan(services, {}, { protocol: '4.0' }), name)).toEqual([undefined])
  })

  it('warns and runs the default release if only the release in the tag rejects a value', async () => {
    const services = {
      a: broker('wurstmeister/kafka', { KAFKA_INTER_BROKER_PROTOCOL_VERSION: '3.5' }),
    }

    expect(notesOf(await plan(services))).toContain("the image's Kafka 2.8 would not start")
    await expect(plan(services, {}, { protocol: '2.8' })).rejects.toThrow('not a valid version')
  })

  it('rejects a --protocol that is unknown or applies to no service', async () => {
    await expect(plan({ kafka }, {}, { protocol: '3.10' })).rejects.toThrow(/^--protocol must be/)
    await expect(
      plan({ registry: registry('localhost:1') }, {}, { protocol: '3.9' }),
    ).rejects.toThrow('no selected service is a broker')
  })
})

it('rejects a policy that only some nodes of a cluster have', async () => {
  const environment = { KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' }
  const a = { image: 'confluentinc/cp-kafka', environment }
  const b = { ...a, environment: { ...environment, KAFKA_KAFKETTE_POLICY: '{"codecs":["none"]}' } }
  await expect(plan({ a, b })).rejects.toThrow('need the same kafkette.policy')
})

it.each([
  scriptService('curl connect:8083/connectors'),
  scriptService('curl -d a app/orders'),
  scriptService('kafka-topics --create --topic a', { profiles: ['setup'] }),
  { image: 'own', restart: 'no', depends_on: ['kafka'] },
  { image: 'own', command: 'sleep infinity', depends_on: ['kafka'] },
])('does not take %j for an init service', async (job) => {
  const planned = await plan({ kafka, job })
  expect(planned.scripts).toEqual([])
  expect(notesOf(planned)).not.toContain('appears to set up')
})

it.each([
  [authorizer, 'topics.yaml'],
  [{}, 'acls.yaml'],
])('only warns of a setup program that cannot leave a topic open (%#)', async (more, file) => {
  const open = kraftService(1, { ...more, KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true' })
  const init = { image: 'streamthoughts/jikkou', command: `apply -f ${file}` }
  expect(notesOf(await plan({ kafka: open, init }))).toContain('appears to set up')
})
