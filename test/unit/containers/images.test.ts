import { describe, expect, it } from 'vitest'
import { parse as parseYaml } from 'yaml'
import { listenerPlan } from '../../../broker/index.ts'
import {
  checkBrokerProperties,
  formClusters,
  translateService,
  withHostPaths,
  type BrokerService,
  type ImageService,
} from '../../../containers/images/index.ts'
import { parseServerProperties } from '../../../fixture/internal.ts'
import { parseJaasEntry } from '../../../src/base/jaas-config.ts'

interface Given {
  readonly image?: string
  readonly hostname?: string
  /** `NAME=value` entries, separated by spaces. A `~` stands for a space in a value. */
  readonly env?: string
  readonly command?: readonly string[]
  readonly files?: Readonly<Record<string, string>>
}

function translate({
  image,
  hostname = 'k',
  env = '',
  command = [],
  files = {},
}: Given): ImageService {
  const entries = [...env.matchAll(/(\S+?)=(\S*)/g)].map(([, name, value]) => [
    name!,
    value!.replaceAll('~', ' '),
  ])
  return translateService({
    image: image ?? null,
    hostname,
    env: Object.fromEntries(entries) as Record<string, string>,
    command,
    readFile: (path) => files[path] ?? null,
    readYaml: (path) => parseYaml(files[path] ?? 'null') as unknown,
  })
}

/** Also checks that each node passes the broker's validation without a warning. */
function cluster(...given: readonly Given[]): BrokerService[] {
  const brokers = formClusters(given.map(translate)).filter((each) => each.kind === 'broker')
  for (const node of brokers) {
    listenerPlan(parseServerProperties(checkBrokerProperties(node, expect.unreachable)))
  }
  return brokers
}

const broker = (given: Given): BrokerService => cluster(given)[0]!
const warningsOf = ({ notes }: ImageService): string =>
  notes.flatMap(({ level, text }) => (level === 'warning' ? text : [])).join('\n')
const loginOf = ({ properties }: BrokerService, prefix: string): object =>
  Object.fromEntries(
    parseJaasEntry('', properties[`listener.name.${prefix}.sasl.jaas.config`]!).options,
  )

const CP = 'confluentinc/cp-kafka:7.6.0'
const BITNAMI = 'docker.io/bitnamilegacy/kafka:3.9'
const REDPANDA = 'docker.redpanda.com/redpandadata/redpanda:v24.2.4'
const ZK = 'KAFKA_ZOOKEEPER_CONNECT=zk:2181'
const SASL = `${ZK} KAFKA_ADVERTISED_LISTENERS=SASL_PLAINTEXT://k:9092 KAFKA_SASL_ENABLED_MECHANISMS=PLAIN
  KAFKA_INTER_BROKER_LISTENER_NAME=SASL_PLAINTEXT KAFKA_OPTS=-Djava.security.auth.login.config=/j.conf`
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
const BITNAMI_NODE = `KAFKA_CFG_NODE_ID=0 KAFKA_CFG_PROCESS_ROLES=controller,broker
  KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
  KAFKA_CFG_LISTENERS=A://:9092,CONTROLLER://:9093 KAFKA_CFG_INTER_BROKER_LISTENER_NAME=A`
const bitnamiWith = (
  protocol: string,
  env = '',
  voters = 'KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@k:9093',
): Given => ({
  image: BITNAMI,
  env: `${BITNAMI_NODE} ${voters} KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,A:${protocol} ${env}`,
})
const redpanda = (flags: string, more: Given = {}): Given => ({
  image: REDPANDA,
  command: ['redpanda', 'start', ...flags.split(/ (?=--)/)],
  ...more,
})

it.each<[ImageService['kind'], Given]>([
  ['broker', { image: 'apache/kafka-native@sha256:ab' }],
  ['broker', { image: 'mirror.example:5000/confluentinc/cp-server:7.5.0', env: ZK }],
  ['broker', { image: 'quay.io/debezium/kafka:3.3', command: ['start'] }],
  ['broker', { image: CP, env: ZK, command: ['bash', '-c', '/x.sh && /etc/confluent/docker/run'] }],
  ['broker', { image: CP, command: ['/x.sh'], files: { '/x.sh': 'kafka-server-start /a &' } }],
  ['broker', { env: 'BROKER_ID=2 CLUSTER_ID=c' }],
  ['connect', { image: 'confluentinc/cp-kafka-connect-base' }],
  ['connect', { image: 'cnfldemos/kafka-connect-datagen', env: 'CONNECT_BOOTSTRAP_SERVERS=k:1' }],
  ['registry', { image: 'bitnami/schema-registry:7.9' }],
  ['zookeeper', { image: 'zookeeper:3.9' }],
  ['other', { image: CP, env: ZK, command: ['bash', '-c', 'kafka-topics --create --topic a'] }],
  ['other', { image: 'debezium/kafka', command: ['watch-topic', 'a'] }],
  ['other', { image: REDPANDA, command: ['rpk', 'topic', 'create', 'a'] }],
  ['other', { image: 'redpandadata/console', env: 'KAFKA_BROKERS=k:1' }],
  ['other', { image: 'provectuslabs/kafka-ui', env: 'KAFKA_CLUSTERS_0_NAME=a' }],
  ['other', { image: 'postgres', env: 'KAFKA_ADVERTISED_LISTENERS=A://k:1' }],
  ['other', { env: `${ZK} NODE_ID=1` }],
])('identifies the kind %s: %j', (kind, given) => {
  expect(translate(given).kind).toBe(kind)
})

it.each<[string, Given, object]>([
  [
    'apache/kafka without settings',
    { image: 'apache/kafka' },
    {
      'node.id': '1',
      'advertised.listeners': 'PLAINTEXT://localhost:9092',
      'offsets.topic.replication.factor': '1',
    },
  ],
  [
    'a mounted file below the variables',
    {
      image: 'apache/kafka',
      env: 'KAFKA_BROKER_RACK=b',
      files: { '/mnt/shared/config/server.properties': 'broker.rack=a\nnum.partitions=4' },
    },
    { 'broker.rack': 'b', 'num.partitions': '4' },
  ],
  [
    "the command's file and overrides",
    {
      image: 'apache/kafka',
      env: 'RACK=r',
      command: ['sh', '-c', 'kafka-server-start.sh /s.properties --override broker.rack=${RACK}'],
      files: { '/s.properties': 'num.partitions=4' },
    },
    { 'broker.rack': 'r', 'num.partitions': '4' },
  ],
  [
    'confluent-local',
    { image: 'confluentinc/confluent-local', env: 'KAFKA_REST_HOST_NAME=a' },
    { 'controller.quorum.voters': '1@localhost:29093', 'group.initial.rebalance.delay.ms': '0' },
  ],
  [
    "Confluent's secret files",
    {
      image: CP,
      env: `${ZK} KAFKA_ADVERTISED_LISTENERS=SSL://k:1 KAFKA_SSL_KEYSTORE_FILENAME=k.jks KAFKA_SSL_KEY_CREDENTIALS=c`,
      files: { '/etc/kafka/secrets/c': 'pw\r\n' },
    },
    { 'ssl.keystore.location': '/etc/kafka/secrets/k.jks', 'ssl.key.password': 'pw' },
  ],
  [
    "Bitnami's aliases",
    { image: BITNAMI, env: `${ZK} KAFKA_BROKER_ID=4 KAFKA_MAX_MESSAGE_BYTES=9` },
    { 'node.id': '4', 'message.max.bytes': '9', 'offsets.topic.replication.factor': '1' },
  ],
  [
    'Bitnami with voters but no roles',
    { image: BITNAMI, env: 'KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=1@k:9094' },
    { 'process.roles': 'broker,controller', listeners: 'PLAINTEXT://:9092,CONTROLLER://:9094' },
  ],
  [
    "Bitnami's initial controllers",
    bitnamiWith('PLAINTEXT', `KAFKA_INITIAL_CONTROLLERS=0@k:9093:${'a'.repeat(22)}`, ''),
    { 'controller.quorum.voters': '0@k:9093' },
  ],
  [
    'Bitnami without voters',
    bitnamiWith('PLAINTEXT', '', ''),
    { 'controller.quorum.voters': '0@localhost:9093' },
  ],
  [
    "Bitnami's PEM files",
    {
      ...bitnamiWith('SSL', 'KAFKA_TLS_TYPE=PEM'),
      files: Object.fromEntries(
        ['keystore.key', 'keystore.pem', 'truststore.pem'].map((name) => [
          `/bitnami/kafka/config/certs/kafka.${name}`,
          name,
        ]),
      ),
    },
    {
      'ssl.client.auth': 'required',
      'ssl.keystore.key': 'keystore.key',
      'ssl.truststore.location': '/bitnami/kafka/config/certs/kafka.truststore.pem',
    },
  ],
  [
    "Debezium's controller",
    { image: 'debezium/kafka', env: 'CLUSTER_ID=c NODE_ID=2 NODE_ROLE=controller' },
    { 'node.id': '2', 'process.roles': 'controller', listeners: 'CONTROLLER://:9093' },
  ],
  [
    'Debezium with ZooKeeper',
    { env: 'ZOOKEEPER_CONNECT=zk ADVERTISED_HOST_NAME=localhost ADVERTISED_PORT=1' },
    { 'node.id': '1', 'advertised.listeners': 'PLAINTEXT://localhost:1' },
  ],
  [
    "wurstmeister's commands",
    {
      env: `${ZK} HOSTNAME_COMMAND=x PORT_COMMAND=y KAFKA_LISTENERS=PLAINTEXT://:9094
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}`,
    },
    { 'node.id': '1001', 'advertised.listeners': 'PLAINTEXT://localhost:9094' },
  ],
  [
    "Redpanda's flags",
    redpanda('--node-id=3 --check=false --set redpanda.auto_create_topics_enabled=false'),
    { 'node.id': '3', 'auto.create.topics.enable': 'false' },
  ],
  [
    "Redpanda's file",
    {
      image: REDPANDA,
      files: {
        '/etc/redpanda/redpanda.yaml':
          'redpanda: { kafka_api: [{ name: a, port: 1 }], advertised_kafka_api: [{ name: a, address: h, port: 2 }] }',
        '/etc/redpanda/.bootstrap.yaml': 'default_topic_partitions: 6',
      },
    },
    {
      'advertised.listeners': expect.stringMatching(/^A:\/\/h:2,/),
      'num.partitions': '6',
      'auto.create.topics.enable': 'false',
    },
  ],
])('translates %s', (_, given, properties) => {
  expect(broker(given).properties).toMatchObject(properties)
})

it.each<[string, Given]>([
  ['KAFKA_MIN_INSYNC_REPLICAS', { image: BITNAMI, env: 'KAFKA_MIN_INSYNC_REPLICAS=2' }],
  ['KAFKA_CLIENT_USERS', bitnamiWith('PLAINTEXT', 'KAFKA_CLIENT_USERS=a')],
  ['KAFKA_CREATE_TOPICS', { image: CP, env: `${ZK} KAFKA_CREATE_TOPICS=a:1:1` }],
  ['HOSTNAME_COMMAND', { image: 'wurstmeister/kafka', env: `${ZK} HOSTNAME_COMMAND=x` }],
  ['not executed', { image: CP, env: ZK, command: ['sh', '-c', 'x; /etc/confluent/docker/run'] }],
  ['redpanda.enable_leader_balancer', redpanda('--set redpanda.enable_leader_balancer=false')],
  ['cloud_storage_disable_tls', redpanda('--set redpanda.cloud_storage_disable_tls=true')],
  ['confluent.license.*', { image: CP, env: `${ZK} KAFKA_CONFLUENT_LICENSE_TOPIC=a` }],
  ['CONNECT_KEY_CONVERTER', { image: 'debezium/connect', env: 'CONNECT_KEY_CONVERTER=a.B' }],
])('warns of %s', (text, given) => {
  expect(warningsOf(translate(given))).toContain(text)
})

it.each([
  ['', 'StandardAuthorizer'],
  [' KAFKA_LDAP_SEARCH_MODE=GROUPS', 'ConfluentServerAuthorizer'],
])("replaces Confluent's authorizer only if it applies plain ACLs (%s)", (more, expected) => {
  const name = 'io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer'
  expect(
    translate({ image: CP, env: `${ZK} KAFKA_AUTHORIZER_CLASS_NAME=${name}${more}` }),
  ).toMatchObject({
    properties: { 'authorizer.class.name': expect.stringContaining(expected) },
  })
})

it.each<Given>([
  { image: BITNAMI, env: 'KAFKA_AUTHORIZER_CLASS_NAME=a.B' },
  { ...bitnamiWith('SSL'), files: { '/bitnami/kafka/config/server.properties': '' } },
  bitnamiWith('PLAINTEXT', 'KAFKA_TLS_A_CLIENT_AUTH=required'),
  bitnamiWith('SASL_PLAINTEXT', 'KAFKA_CLIENT_PASSWORDS_FILE=/gone'),
  { image: CP, command: ['sh', '-c', '/etc/confluent/docker/run & kafka-acls --add'] },
  { image: CP, command: ['kafka-storage format -S SCRAM-SHA-256=[]; /etc/confluent/docker/run'] },
  { image: CP, command: ['export KAFKA_SSL_CLIENT_AUTH=required; /etc/confluent/docker/run'] },
  { image: 'wurstmeister/kafka', env: 'CUSTOM_INIT_SCRIPT=echo~authorizer.class.name=a.B' },
  { image: 'debezium/connect', env: 'KAFKA_OPTS=-Djavax.net.ssl.trustStore=/t' },
  redpanda('--smp 1', { env: 'KAFKA_SSL_CLIENT_AUTH=required' }),
  redpanda('--kafka-addr a://0.0.0.0:1|mtls_identity'),
  redpanda('--schema-registry-addr a://0.0.0.0:1|http_basic'),
  redpanda('--set redpanda.oidc_discovery_url=https://a'),
  redpanda('--set redpanda.enable_sasl=true --set redpanda.sasl_mechanisms=["GSSAPI"]'),
  redpanda('--set redpanda.kafka_api_tls[0].enabled=true --kafka-addr a://0.0.0.0:1'),
  redpanda('--set schema_registry.schema_registry_api_tls={"name":"a","enabled":true}'),
  {
    image: REDPANDA,
    command: ['sh', '-c', 'redpanda start & rpk cluster config set enable_sasl 1'],
  },
])('rejects security that it cannot honour: %j', (given) => {
  expect(() => translate(given)).toThrow('would weaken security')
})

it('runs Redpanda with SCRAM if GSSAPI is enabled too', () => {
  const node = broker(
    redpanda('--set redpanda.enable_sasl=true --set redpanda.sasl_mechanisms=["GSSAPI","SCRAM"]'),
  )
  expect(Object.values(node.properties)).toContain('SCRAM-SHA-256,SCRAM-SHA-512')
  expect(warningsOf(node)).toContain('GSSAPI logins are rejected')
})

describe('clusters', () => {
  const member = (hostname: string, env: string): Given => ({
    image: CP,
    hostname,
    env: `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${hostname}:9092 ${env}`,
  })
  const votersOf = (nodes: readonly BrokerService[]): unknown[] =>
    nodes.map(({ properties }) => properties['controller.quorum.voters'])

  it('groups brokers by their ZooKeeper servers and chroot', () => {
    const nodes = cluster(
      member('a', `${ZK} KAFKA_BROKER_ID=7 KAFKA_INTER_BROKER_PROTOCOL_VERSION=3.6`),
      member('b', 'KAFKA_ZOOKEEPER_CONNECT=zk2:2181,zk/'),
      member('c', `${ZK}/other KAFKA_BROKER_ID=7`),
    )
    const first = '7@a:39093,1001@b:39093'
    expect(votersOf(nodes)).toEqual([first, first, '7@c:39093'])
    expect(nodes[0]!.properties['advertised.listeners']).toBe('PLAINTEXT://a:9092')
  })

  it('groups Redpanda nodes by their seeds', () => {
    const nodes = cluster(
      redpanda('--advertise-rpc-addr first:33145', { hostname: 'a' }),
      redpanda('--seeds first:33145', { hostname: 'b' }),
      redpanda('--smp 1', { hostname: 'c' }),
    )
    expect(votersOf(nodes).slice(1)).toEqual(['0@a:39093,1@b:39093', '0@c:39093'])
  })

  it('protects the controller listener instead of making anonymous clients super users', () => {
    const authorizer = 'KAFKA_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer'
    expect(
      broker(member('a', `${ZK} ${authorizer} KAFKA_SUPER_USERS=User:a`)).properties,
    ).toMatchObject({
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'listener.security.protocol.map': expect.stringContaining('CONTROLLER:SASL_PLAINTEXT'),
      'super.users': 'User:a;User:kafkette-node',
    })
  })

  it('gives a registry the brokers of its ZooKeeper', () => {
    const registry = translate({ env: 'SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL=zk:2181' })
    expect(formClusters([registry, translate(member('a', ZK))])[0]).toMatchObject({
      properties: { 'kafkastore.bootstrap.servers': 'a:9092' },
    })
  })
})

describe('logins', () => {
  const withJaas = (text: string): BrokerService =>
    broker({ image: CP, env: SASL, files: { '/j.conf': text } })

  it("takes a listener's section of a JAAS file, and the module of the mechanism", () => {
    const node = withJaas(`/* a; } */ KafkaServer { ${PLAIN} user_a="other"; };\r
      sasl_plaintext.KafkaServer { // "b\r
        org.apache.kafka.common.security.scram.ScramLoginModule required;
        ${PLAIN}\r\n user_a = "x//;}\\"" user_b=y; };`)
    expect(loginOf(node, 'sasl_plaintext.plain')).toEqual({ user_a: 'x//;}"', user_b: 'y' })
  })

  it.each([`KafkaServer { ${PLAIN} user_a="hunter2";`, `Client { ${PLAIN} a="hunter2"; };`])(
    'rejects the JAAS file %s without quoting it',
    (text) => {
      expect(() => withJaas(text)).toThrow(/^\/j.conf (?!.*hunter2)/)
    },
  )

  it('names the JAAS file that lacks the module of OAUTHBEARER', () => {
    const env = `${SASL} KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,OAUTHBEARER`
    const files = { '/j.conf': `KafkaServer { ${PLAIN} user_a="1"; };` }
    expect(() => broker({ image: CP, env, files })).toThrow('/j.conf has no OAuthBearerLoginModule')
  })

  it('names the JAAS file that lacks the module of PLAIN', () => {
    const text =
      'KafkaServer { org.apache.kafka.common.security.scram.ScramLoginModule required; };'
    expect(() => withJaas(text)).toThrow('/j.conf has no PlainLoginModule')
  })

  it('reads a JAAS file that the command would write', () => {
    const script = [
      `echo -e 'KafkaServer {\\n${PLAIN}\\n user_a="1";\\n};' > /j.conf`,
      'exec /entrypoint.sh /run.sh',
    ]
    const node = broker({ image: CP, env: SASL, command: ['bash', '-c', script.join('; ')] })
    expect(loginOf(node, 'sasl_plaintext.plain')).toEqual({ user_a: '1' })
  })

  it("creates Bitnami's users", () => {
    const users = 'KAFKA_CLIENT_USERS=a,b KAFKA_CLIENT_PASSWORDS=1,2 KAFKA_INTER_BROKER_USER=i'
    const node = broker(bitnamiWith('SASL_PLAINTEXT', users))
    expect(loginOf(node, 'a.plain')).toEqual({
      username: 'i',
      password: 'bitnami',
      user_a: '1',
      user_b: '2',
      user_i: 'bitnami',
    })
    expect(node.users).toContainEqual({ mechanism: 'SCRAM-SHA-512', name: 'b', password: '2' })
  })

  it("creates Redpanda's bootstrap user", () => {
    const flags = `--set redpanda.enable_sasl=true --set redpanda.superusers=['a']`
    expect(broker(redpanda(flags, { env: 'RP_BOOTSTRAP_USER=a:b' }))).toMatchObject({
      properties: {
        'listener.security.protocol.map': expect.stringMatching(/^PLAINTEXT:SASL_PLAINTEXT,/),
        'super.users': 'User:a;User:kafkette-node',
      },
      users: [{ mechanism: 'SCRAM-SHA-256', name: 'a', password: 'b' }],
      registry: { 'kafkastore.security.protocol': 'SASL_PLAINTEXT' },
    })
  })
})

it.each<[Given, object]>([
  [
    { image: 'wurstmeister/kafka', env: `${ZK} KAFKA_CREATE_TOPICS=a:3:1,~b:1:1:compact` },
    {
      a: { partitions: 3, replicationFactor: 1 },
      b: { partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact' } },
    },
  ],
  [
    { env: `${ZK} KAFKA_CREATE_TOPICS=a:1:1:compact,delete;b KAFKA_CREATE_TOPICS_SEPARATOR=;` },
    {
      a: { partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact,delete' } },
      b: {},
    },
  ],
  [{ image: 'debezium/kafka', env: 'CREATE_TOPICS=a:2' }, { a: { partitions: 2 } }],
  [{ image: BITNAMI, env: 'KAFKA_CREATE_TOPICS=a:1:1' }, {}],
])('finds the topics of %j', (given, topics) => {
  expect(broker(given).topics).toEqual(topics)
})

it.each<[Given, object]>([
  [
    {
      env: `CONNECT_BOOTSTRAP_SERVERS=k:1 CONNECT_REST_PORT=1 CONNECT_PLUGIN_PATH=/usr/share/java,/p
        CONNECT_PRODUCER_SECURITY_PROTOCOL=SASL_PLAINTEXT KAFKA_OPTS=-Djava.security.auth.login.config=/j`,
      files: { '/j': `KafkaClient { ${PLAIN}; };` },
    },
    { listeners: 'http://:1', 'plugin.path': '/p', 'producer.sasl.jaas.config': `${PLAIN};` },
  ],
  [
    {
      env: 'BOOTSTRAP_SERVERS=k:1 CONFIG_STORAGE_TOPIC=c CONNECT_VALUE_CONVERTER_SCHEMAS_ENABLE=false',
    },
    {
      'bootstrap.servers': 'k:1',
      'group.id': '1',
      'config.storage.replication.factor': '1',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
    },
  ],
  [
    { image: 'confluentinc/cp-schema-registry:7.4.3', env: 'SCHEMA_REGISTRY_HOST_NAME=r' },
    { listeners: 'http://0.0.0.0:8081', 'host.name': 'r', 'kafkette.registry.version': '7.4' },
  ],
  [
    {
      env: `SCHEMA_REGISTRY_KAFKA_BROKERS=SASL_PLAINTEXT://k:1 SCHEMA_REGISTRY_KAFKA_SASL_USERS=a,b
        SCHEMA_REGISTRY_KAFKA_SASL_PASSWORDS=1,2 SCHEMA_REGISTRY_AVRO_COMPATIBILY_LEVEL=full`,
    },
    {
      'kafkastore.security.protocol': 'SASL_PLAINTEXT',
      'kafkastore.sasl.jaas.config': `${PLAIN} username="a" password="1";`,
      'schema.compatibility.level': 'full',
    },
  ],
])('translates the worker or registry %j', (given, properties) => {
  expect(translate(given)).toMatchObject({ properties })
})

it('maps the paths of stores, plugins and config providers', () => {
  const given = {
    'kafkastore.ssl.truststore.location': '/m/t.jks',
    'ssl.keystore.location': '/elsewhere',
    'plugin.path': '/m/a, /m/b',
    'ssl.key.password': '${file:/m/s:pw}',
  }
  const mapped = withHostPaths(given, (path) => (path.startsWith('/m/') ? `/host${path}` : null))
  expect(Object.values(mapped)).toEqual([
    '/host/m/t.jks',
    '/elsewhere',
    '/host/m/a,/host/m/b',
    '${file:/host/m/s:pw}',
  ])
})
