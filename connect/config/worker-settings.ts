import { ConfigDef, type ConfigKey, type ConfigKeyMetadata } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigType, type ConfigValue } from '../../src/base/config-value.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import { setting } from '../api/plugin-facts.ts'
import { headerRulesProblem, listenersProblem } from './listener-settings.ts'

type Row = readonly [
  name: string,
  type: ConfigType,
  defaultValue: ConfigValue | undefined,
  importance: ConfigKey['importance'],
  documentation: string,
  rule?: string | NonNullable<ConfigKey['check']>,
]

/** Settings of every worker (Kafka's WorkerConfig and RestServerConfig). */
const OF_ALL: readonly Row[] = [
  [
    'bootstrap.servers',
    'list',
    undefined,
    'high',
    'Brokers to find the cluster by: `host:port`, separated by commas.',
    'non-empty list',
  ],
  [
    'client.dns.lookup',
    'string',
    'use_all_dns_ips',
    'medium',
    'How clients use the addresses of a name.',
    '[use_all_dns_ips, resolve_canonical_bootstrap_servers_only]',
  ],
  [
    'key.converter',
    'class',
    undefined,
    'high',
    'Converts keys of records, for connectors that name no converter. `key.converter.*` is for it.',
  ],
  [
    'value.converter',
    'class',
    undefined,
    'high',
    'Converts values of records, for connectors that name no converter. `value.converter.*` is for it.',
  ],
  [
    'header.converter',
    'class',
    'org.apache.kafka.connect.storage.SimpleHeaderConverter',
    'low',
    'Converts values of headers, for connectors that name no converter.',
  ],
  [
    'key.converter.plugin.version',
    'string',
    null,
    'low',
    'Which versions of the key converter will do; with another the worker does not start.',
  ],
  [
    'value.converter.plugin.version',
    'string',
    null,
    'low',
    'Which versions of the value converter will do; with another the worker does not start.',
  ],
  [
    'header.converter.plugin.version',
    'string',
    null,
    'low',
    'Which versions of the header converter will do; with another the worker does not start.',
  ],
  [
    'task.shutdown.graceful.timeout.ms',
    'long',
    5000,
    'low',
    'How long all tasks together may take to stop, in milliseconds.',
  ],
  [
    'offset.flush.interval.ms',
    'long',
    60_000,
    'low',
    'Time between two commits of the offsets of a task, in milliseconds.',
    '[1,...]',
  ],
  [
    'offset.flush.timeout.ms',
    'long',
    5000,
    'low',
    'How long a commit may take before it is given up and tried again later, in milliseconds.',
    '[1,...]',
  ],
  ['plugin.path', 'list', null, 'low', 'Where plugins besides the built-in ones are.'],
  [
    'task.isolation',
    'string',
    'inline',
    'low',
    "Where tasks run: in the worker's event loop, or each in a `thread`, which it can block without harm to others. Connectors may set it for themselves. Not a setting of Kafka Connect.",
    '[inline, thread]',
  ],
  [
    'plugin.discovery',
    'string',
    'hybrid_warn',
    'low',
    'How a Java worker looks for plugins; without effect here.',
    '(case insensitive) [ONLY_SCAN, SERVICE_LOAD, HYBRID_WARN, HYBRID_FAIL]',
  ],
  [
    'config.providers',
    'list',
    [],
    'low',
    'Names of config providers; each has `config.providers.NAME.class` and `config.providers.NAME.param.*`.',
  ],
  [
    'connector.client.config.override.policy',
    'string',
    'All',
    'medium',
    'What connectors may change of their clients: `All`, `None`, `Principal` or `Allowlist`.',
  ],
  [
    'connector.client.config.override.allowlist',
    'list',
    [],
    'medium',
    'The settings that the policy `Allowlist` allows.',
  ],
  [
    'topic.creation.enable',
    'boolean',
    true,
    'low',
    'Whether the topics of a source are created by its `topic.creation.*`.',
  ],
  [
    'topic.tracking.enable',
    'boolean',
    true,
    'low',
    'Whether the topics that connectors use are remembered.',
  ],
  [
    'topic.tracking.allow.reset',
    'boolean',
    true,
    'low',
    'Whether the REST API may forget those topics.',
  ],
  [
    'metrics.sample.window.ms',
    'long',
    30_000,
    'low',
    'Length of one sample of a metric, in milliseconds.',
    '[0,...]',
  ],
  ['metrics.num.samples', 'int', 2, 'low', 'How many samples a metric is made of.', '[1,...]'],
  [
    'metrics.recording.level',
    'string',
    'INFO',
    'low',
    'Without effect here: all metrics are recorded at both levels.',
    '[INFO, DEBUG]',
  ],
  [
    'metric.reporters',
    'list',
    ['org.apache.kafka.common.metrics.JmxReporter'],
    'low',
    'Java classes that publish metrics; without effect here.',
  ],
  [
    'listeners',
    'list',
    ['http://:8083'],
    'low',
    'Where the REST API listens: `http://host:port` or `https://host:port`, separated by commas. Port 0: any.',
    listenersProblem('listeners'),
  ],
  [
    'rest.advertised.host.name',
    'string',
    null,
    'low',
    'The host by which other workers reach this one.',
  ],
  ['rest.advertised.port', 'int', null, 'low', 'The port by which other workers reach this one.'],
  [
    'rest.advertised.listener',
    'string',
    null,
    'low',
    'Which listener other workers use: `http` or `https`.',
  ],
  [
    'admin.listeners',
    'list',
    null,
    'low',
    'Where `/admin` is served instead of `listeners`. Empty: nowhere.',
    listenersProblem('admin.listeners'),
  ],
  [
    'rest.extension.classes',
    'list',
    [],
    'low',
    'Extensions of the REST API. There is `BasicAuthSecurityRestExtension`.',
    extensionsProblem,
  ],
  [
    'access.control.allow.origin',
    'string',
    '',
    'low',
    'Origins whose pages may use the REST API (CORS), separated by commas; `*` for all.',
  ],
  [
    'access.control.allow.methods',
    'string',
    '',
    'low',
    'Methods that those pages may use. Empty: GET, POST and HEAD.',
  ],
  [
    'response.http.headers.config',
    'string',
    '',
    'low',
    'Headers of every answer: rules such as `set X-Frame-Options:DENY`, separated by commas.',
    headerRulesProblem,
  ],
  [
    'ssl.client.auth',
    'string',
    'none',
    'low',
    'Whether an https listener wants a certificate of its clients.',
    '[required, requested, none]',
  ],
]

/** Settings of a distributed worker (Kafka's DistributedConfig), excluding client settings. */
const OF_DISTRIBUTED: readonly Row[] = [
  ['group.id', 'string', undefined, 'high', 'The group of workers that this one belongs to.'],
  [
    'session.timeout.ms',
    'int',
    10_000,
    'high',
    'A worker that is silent for so long is taken for dead, in milliseconds.',
  ],
  [
    'rebalance.timeout.ms',
    'int',
    60_000,
    'high',
    'How long workers have to join again in a rebalance, in milliseconds.',
  ],
  ['heartbeat.interval.ms', 'int', 3000, 'high', 'Time between two heartbeats, in milliseconds.'],
  [
    'exactly.once.source.support',
    'string',
    'disabled',
    'high',
    'Whether sources write with transactions. Enabled by way of `preparing` on every worker.',
    '(case insensitive) [DISABLED, ENABLED, PREPARING]',
  ],
  [
    'config.storage.topic',
    'string',
    undefined,
    'high',
    'The topic of the connectors. `config.storage.*` are settings of it.',
  ],
  [
    'config.storage.replication.factor',
    'short',
    3,
    'low',
    'Replicas of it when it is created; -1: as the brokers say.',
    replicationProblem('config.storage.replication.factor'),
  ],
  [
    'offset.storage.topic',
    'string',
    undefined,
    'high',
    'The topic of the offsets of sources. `offset.storage.*` are settings of it.',
  ],
  [
    'offset.storage.partitions',
    'int',
    25,
    'low',
    'Partitions of it when it is created; -1: as the brokers say.',
    partitionsProblem('offset.storage.partitions'),
  ],
  [
    'offset.storage.replication.factor',
    'short',
    3,
    'low',
    'Replicas of it when it is created; -1: as the brokers say.',
    replicationProblem('offset.storage.replication.factor'),
  ],
  [
    'status.storage.topic',
    'string',
    undefined,
    'high',
    'The topic of the states of connectors and tasks. `status.storage.*` are settings of it.',
  ],
  [
    'status.storage.partitions',
    'int',
    5,
    'low',
    'Partitions of it when it is created; -1: as the brokers say.',
    partitionsProblem('status.storage.partitions'),
  ],
  [
    'status.storage.replication.factor',
    'short',
    3,
    'low',
    'Replicas of it when it is created; -1: as the brokers say.',
    replicationProblem('status.storage.replication.factor'),
  ],
  [
    'connect.protocol',
    'string',
    'sessioned',
    'low',
    'The newest protocol that this worker speaks in its group.',
    '[eager, compatible, sessioned]',
  ],
  [
    'scheduled.rebalance.max.delay.ms',
    'int',
    300_000,
    'low',
    'How long the work of a lost worker waits for its return, in milliseconds.',
    '[0,...,2147483647]',
  ],
  [
    'worker.sync.timeout.ms',
    'int',
    3000,
    'medium',
    'How long a worker that is behind may read before it leaves its group, in milliseconds.',
  ],
  [
    'worker.unsync.backoff.ms',
    'int',
    300_000,
    'medium',
    'How long a worker stays away that could not catch up, in milliseconds (protocol `eager`).',
  ],
  [
    'inter.worker.key.generation.algorithm',
    'string',
    'HmacSHA256',
    'low',
    'The algorithm of the key that signs requests between workers.',
    macProblem('inter.worker.key.generation.algorithm'),
  ],
  ['inter.worker.key.size', 'int', null, 'low', 'Length of that key in bits.'],
  [
    'inter.worker.key.ttl.ms',
    'int',
    3_600_000,
    'low',
    'After this time the key is replaced, in milliseconds. 0: never.',
    '[0,...,2147483647]',
  ],
  [
    'inter.worker.signature.algorithm',
    'string',
    'HmacSHA256',
    'low',
    'The algorithm of signatures between workers.',
    macProblem('inter.worker.signature.algorithm'),
  ],
  [
    'inter.worker.verification.algorithms',
    'list',
    ['HmacSHA256'],
    'low',
    'Algorithms that are accepted in signatures of others.',
    macProblem('inter.worker.verification.algorithms'),
  ],
  [
    'request.timeout.ms',
    'int',
    40_000,
    'medium',
    'How long the worker waits for an answer of a broker, in milliseconds.',
    '[0,...]',
  ],
]

const OF_STANDALONE: readonly Row[] = [
  [
    'offset.storage.file.filename',
    'string',
    undefined,
    'high',
    'The file that keeps the offsets of sources.',
    'non-empty string',
  ],
]

/** Kafka's StandaloneConfig. */
export const STANDALONE_CONFIG = new ConfigDef([...OF_ALL, ...OF_STANDALONE].map(keyOf), 'worker')

const ownNames = new Set([...OF_ALL, ...OF_DISTRIBUTED].map(([name]) => name))

/** Kafka's DistributedConfig, including the settings of the worker's own clients. */
export const DISTRIBUTED_CONFIG = new ConfigDef(
  [
    ...[...OF_ALL, ...OF_DISTRIBUTED].map(keyOf),
    ...[...clientConfigDefs.admin.keys.values()].filter(({ name }) => !ownNames.has(name)),
  ],
  'worker',
)

export const DISTRIBUTED_ONLY: ReadonlySet<string> = new Set(
  OF_DISTRIBUTED.map(([name]) => name).filter((name) => name !== 'request.timeout.ms'),
)

function keyOf([name, type, defaultValue, importance, documentation, rule]: Row): ConfigKey {
  const about: ConfigKeyMetadata = { documentation }
  const valid = typeof rule === 'string' ? rule : null
  const key = setting(name, type, defaultValue, importance, valid, about)
  return typeof rule === 'function' ? { ...key, check: rule } : key
}

/** Java extensions cannot be loaded, and skipping one might leave the REST API unprotected. */
function extensionsProblem(value: ConfigValue): string | null {
  const given = Array.isArray(value) ? value.map(String) : []
  const unknown = given.find((each) => !/(^|\.)BasicAuthSecurityRestExtension$/.test(each))
  if (unknown === undefined) return null
  const problem = 'there is no such extension; available: BasicAuthSecurityRestExtension'
  return invalidValue('rest.extension.classes', unknown, problem)
}

function partitionsProblem(name: string): (value: ConfigValue) => string | null {
  return countProblem(
    name,
    "Number of partitions must be positive, or -1 to use the broker's default",
  )
}

function replicationProblem(name: string): (value: ConfigValue) => string | null {
  return countProblem(
    name,
    "Replication factor must be positive and not larger than the number of brokers in the Kafka cluster, or -1 to use the broker's default",
  )
}

function countProblem(name: string, problem: string): (value: ConfigValue) => string | null {
  return (value) =>
    Number(value) > 0 || value === -1 ? null : invalidValue(name, String(value), problem)
}

/** The Java names of the supported HMAC algorithms. */
export const MAC_ALGORITHMS = [
  'HmacMD5',
  'HmacSHA1',
  'HmacSHA224',
  'HmacSHA256',
  'HmacSHA384',
  'HmacSHA512',
] as const

function macProblem(name: string): (value: ConfigValue) => string | null {
  return (value) => {
    const given = Array.isArray(value) ? value.map(String) : [String(value)]
    if (given.length === 0) {
      const problem = 'At least one signature verification algorithm must be provided'
      return invalidValue(name, '[]', problem)
    }
    const unknown = given.find((each) => !(MAC_ALGORITHMS as readonly string[]).includes(each))
    if (unknown === undefined) return null
    const problem = `the algorithm is not supported; the supported algorithms are: [${MAC_ALGORITHMS.join(', ')}]`
    return invalidValue(name, unknown, problem)
  }
}
