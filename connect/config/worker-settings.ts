import { ConfigDef, type ConfigKey, type ConfigKeyMetadata } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigType, type ConfigValue } from '../../src/base/config-value.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import { setting } from '../api/plugin-definition.ts'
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
const COMMON_SETTINGS: readonly Row[] = [
  [
    'bootstrap.servers',
    'list',
    undefined,
    'high',
    'A comma-separated list of `host:port` pairs for the initial connection to the cluster.',
    'non-empty list',
  ],
  [
    'client.dns.lookup',
    'string',
    'use_all_dns_ips',
    'medium',
    'Ignored. In Apache Kafka, it selects how clients resolve broker host names.',
    '[use_all_dns_ips, resolve_canonical_bootstrap_servers_only]',
  ],
  [
    'key.converter',
    'class',
    undefined,
    'high',
    'The default converter for record keys. Configure it with `key.converter.*`.',
  ],
  [
    'value.converter',
    'class',
    undefined,
    'high',
    'The default converter for record values. Configure it with `value.converter.*`.',
  ],
  [
    'header.converter',
    'class',
    'org.apache.kafka.connect.storage.SimpleHeaderConverter',
    'low',
    'The default converter for header values.',
  ],
  [
    'key.converter.plugin.version',
    'string',
    null,
    'low',
    'The required version range of the key converter. The worker does not start on a mismatch.',
  ],
  [
    'value.converter.plugin.version',
    'string',
    null,
    'low',
    'The required version range of the value converter. The worker does not start on a mismatch.',
  ],
  [
    'header.converter.plugin.version',
    'string',
    null,
    'low',
    'The required version range of the header converter. The worker does not start on a mismatch.',
  ],
  [
    'task.shutdown.graceful.timeout.ms',
    'long',
    5000,
    'low',
    'The total time to wait for all tasks to stop, in milliseconds.',
  ],
  [
    'offset.flush.interval.ms',
    'long',
    60_000,
    'low',
    'The interval between offset commits for a task, in milliseconds.',
    '[1,...]',
  ],
  [
    'offset.flush.timeout.ms',
    'long',
    5000,
    'low',
    'The timeout of an offset commit, in milliseconds. The offsets are then committed in a later attempt.',
    '[1,...]',
  ],
  ['plugin.path', 'list', null, 'low', 'The paths to load additional plugins from.'],
  [
    'task.isolation',
    'string',
    'inline',
    'low',
    "Whether tasks run on the worker's event loop (`inline`) or each in its own `thread`, where blocking does not affect other tasks. A connector can override this. Specific to Kafkette.",
    '[inline, thread]',
  ],
  [
    'plugin.discovery',
    'string',
    'hybrid_warn',
    'low',
    'Ignored. In Apache Kafka, it selects the plugin discovery strategy.',
    '(case insensitive) [ONLY_SCAN, SERVICE_LOAD, HYBRID_WARN, HYBRID_FAIL]',
  ],
  [
    'config.providers',
    'list',
    [],
    'low',
    'Aliases of config providers. Configure each with `config.providers.NAME.class` and `config.providers.NAME.param.*`.',
  ],
  [
    'connector.client.config.override.policy',
    'string',
    'All',
    'medium',
    'The client settings that connectors may override: `All`, `None`, `Principal` or `Allowlist`.',
  ],
  [
    'connector.client.config.override.allowlist',
    'list',
    [],
    'medium',
    'The client settings that the `Allowlist` policy permits.',
  ],
  [
    'topic.creation.enable',
    'boolean',
    true,
    'low',
    'Whether source connectors may create topics according to their `topic.creation.*` settings.',
  ],
  [
    'topic.tracking.enable',
    'boolean',
    true,
    'low',
    'Whether to track the topics that each connector uses.',
  ],
  [
    'topic.tracking.allow.reset',
    'boolean',
    true,
    'low',
    "Whether a connector's active topics can be reset through the REST API.",
  ],
  [
    'metrics.sample.window.ms',
    'long',
    30_000,
    'low',
    'The length of a metrics sample window, in milliseconds.',
    '[0,...]',
  ],
  ['metrics.num.samples', 'int', 2, 'low', 'The number of samples per metric.', '[1,...]'],
  [
    'metrics.recording.level',
    'string',
    'INFO',
    'low',
    'Ignored. All metrics are recorded at both levels.',
    '[INFO, DEBUG]',
  ],
  [
    'metric.reporters',
    'list',
    ['org.apache.kafka.common.metrics.JmxReporter'],
    'low',
    'Ignored. In Apache Kafka, it lists the metrics reporter classes.',
  ],
  [
    'listeners',
    'list',
    ['http://:8083'],
    'low',
    'A comma-separated list of REST listeners: `http://host:port` or `https://host:port`. Port 0 selects a free port.',
    listenersProblem('listeners'),
  ],
  [
    'rest.advertised.host.name',
    'string',
    null,
    'low',
    'The host name advertised to other workers.',
  ],
  ['rest.advertised.port', 'int', null, 'low', 'The port advertised to other workers.'],
  [
    'rest.advertised.listener',
    'string',
    null,
    'low',
    'The listener advertised to other workers: `http` or `https`.',
  ],
  [
    'admin.listeners',
    'list',
    null,
    'low',
    'The listeners that serve `/admin`. Default: `listeners`. An empty list disables `/admin`.',
    listenersProblem('admin.listeners'),
  ],
  [
    'rest.extension.classes',
    'list',
    [],
    'low',
    'REST extensions to enable. Only `BasicAuthSecurityRestExtension` is available.',
    extensionsProblem,
  ],
  [
    'access.control.allow.origin',
    'string',
    '',
    'low',
    'A comma-separated list of origins allowed to call the REST API (CORS), or `*` for all.',
  ],
  [
    'access.control.allow.methods',
    'string',
    '',
    'low',
    'The methods allowed in cross-origin requests. Default: GET, POST and HEAD.',
  ],
  [
    'response.http.headers.config',
    'string',
    '',
    'low',
    'Comma-separated rules for response headers, such as `set X-Frame-Options:DENY`.',
    headerRulesProblem,
  ],
  [
    'ssl.client.auth',
    'string',
    'none',
    'low',
    'Whether HTTPS listeners request or require a client certificate.',
    '[required, requested, none]',
  ],
]

/** Settings of a distributed worker (Kafka's DistributedConfig), excluding client settings. */
const DISTRIBUTED_SETTINGS: readonly Row[] = [
  ['group.id', 'string', undefined, 'high', 'The ID of the worker group to join.'],
  [
    'session.timeout.ms',
    'int',
    10_000,
    'high',
    'A worker that sends no heartbeat for this many milliseconds is removed from the group.',
  ],
  [
    'rebalance.timeout.ms',
    'int',
    60_000,
    'high',
    'The maximum time for workers to rejoin during a rebalance, in milliseconds.',
  ],
  ['heartbeat.interval.ms', 'int', 3000, 'high', 'The heartbeat interval, in milliseconds.'],
  [
    'exactly.once.source.support',
    'string',
    'disabled',
    'high',
    'Whether source connectors write in transactions. In an existing cluster, set `preparing` on every worker before `enabled`.',
    '(case insensitive) [DISABLED, ENABLED, PREPARING]',
  ],
  [
    'config.storage.topic',
    'string',
    undefined,
    'high',
    'The topic that stores connector and task configurations. Set its topic configs with `config.storage.*`.',
  ],
  [
    'config.storage.replication.factor',
    'short',
    3,
    'low',
    "The replication factor used to create the topic, or -1 for the broker's default.",
    replicationProblem('config.storage.replication.factor'),
  ],
  [
    'offset.storage.topic',
    'string',
    undefined,
    'high',
    'The topic that stores source offsets. Set its topic configs with `offset.storage.*`.',
  ],
  [
    'offset.storage.partitions',
    'int',
    25,
    'low',
    "The partition count used to create the topic, or -1 for the broker's default.",
    partitionsProblem('offset.storage.partitions'),
  ],
  [
    'offset.storage.replication.factor',
    'short',
    3,
    'low',
    "The replication factor used to create the topic, or -1 for the broker's default.",
    replicationProblem('offset.storage.replication.factor'),
  ],
  [
    'status.storage.topic',
    'string',
    undefined,
    'high',
    'The topic that stores connector and task statuses. Set its topic configs with `status.storage.*`.',
  ],
  [
    'status.storage.partitions',
    'int',
    5,
    'low',
    "The partition count used to create the topic, or -1 for the broker's default.",
    partitionsProblem('status.storage.partitions'),
  ],
  [
    'status.storage.replication.factor',
    'short',
    3,
    'low',
    "The replication factor used to create the topic, or -1 for the broker's default.",
    replicationProblem('status.storage.replication.factor'),
  ],
  [
    'connect.protocol',
    'string',
    'sessioned',
    'low',
    'The newest rebalance protocol that this worker supports.',
    '[eager, compatible, sessioned]',
  ],
  [
    'scheduled.rebalance.max.delay.ms',
    'int',
    300_000,
    'low',
    'How long to wait for a departed worker before reassigning its connectors and tasks, in milliseconds.',
    '[0,...,2147483647]',
  ],
  [
    'worker.sync.timeout.ms',
    'int',
    3000,
    'medium',
    'How long a worker may take to catch up with the config topic before it leaves the group, in milliseconds.',
  ],
  [
    'worker.unsync.backoff.ms',
    'int',
    300_000,
    'medium',
    'How long a worker that failed to catch up waits before rejoining, in milliseconds (`eager` protocol only).',
  ],
  [
    'inter.worker.key.generation.algorithm',
    'string',
    'HmacSHA256',
    'low',
    'The algorithm for generating the session key that signs requests between workers.',
    macProblem('inter.worker.key.generation.algorithm'),
  ],
  ['inter.worker.key.size', 'int', null, 'low', 'The session key size, in bits.'],
  [
    'inter.worker.key.ttl.ms',
    'int',
    3_600_000,
    'low',
    'The lifetime of a session key, in milliseconds. 0 disables rotation.',
    '[0,...,2147483647]',
  ],
  [
    'inter.worker.signature.algorithm',
    'string',
    'HmacSHA256',
    'low',
    'The algorithm for signing requests to other workers.',
    macProblem('inter.worker.signature.algorithm'),
  ],
  [
    'inter.worker.verification.algorithms',
    'list',
    ['HmacSHA256'],
    'low',
    'The signature algorithms accepted in requests from other workers.',
    macProblem('inter.worker.verification.algorithms'),
  ],
  [
    'request.timeout.ms',
    'int',
    40_000,
    'medium',
    'The maximum time to wait for a response from a broker, in milliseconds.',
    '[0,...]',
  ],
]

const STANDALONE_SETTINGS: readonly Row[] = [
  [
    'offset.storage.file.filename',
    'string',
    undefined,
    'high',
    'The file that stores source offsets.',
    'non-empty string',
  ],
]

/** Kafka's StandaloneConfig. */
export const STANDALONE_CONFIG = new ConfigDef(
  [...COMMON_SETTINGS, ...STANDALONE_SETTINGS].map(keyOf),
  'worker',
)

const ownNames = new Set([...COMMON_SETTINGS, ...DISTRIBUTED_SETTINGS].map(([name]) => name))

/** Kafka's DistributedConfig, including the settings of the worker's own clients. */
export const DISTRIBUTED_CONFIG = new ConfigDef(
  [
    ...[...COMMON_SETTINGS, ...DISTRIBUTED_SETTINGS].map(keyOf),
    ...[...clientConfigDefs.admin.keys.values()].filter(({ name }) => !ownNames.has(name)),
  ],
  'worker',
)

export const DISTRIBUTED_ONLY: ReadonlySet<string> = new Set(
  DISTRIBUTED_SETTINGS.map(([name]) => name).filter((name) => name !== 'request.timeout.ms'),
)

function keyOf([name, type, defaultValue, importance, documentation, rule]: Row): ConfigKey {
  const about: ConfigKeyMetadata = { documentation }
  const valid = typeof rule === 'string' ? rule : null
  const key = setting(name, type, defaultValue, importance, valid, about)
  return typeof rule === 'function' ? { ...key, check: rule } : key
}

/** Java extensions cannot be loaded, and skipping one might leave the REST API unprotected. */
function extensionsProblem(value: ConfigValue): string | null {
  const names = Array.isArray(value) ? value.map(String) : []
  const unknown = names.find((each) => !/(^|\.)BasicAuthSecurityRestExtension$/.test(each))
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
const MAC_ALGORITHMS = [
  'HmacMD5',
  'HmacSHA1',
  'HmacSHA224',
  'HmacSHA256',
  'HmacSHA384',
  'HmacSHA512',
] as const

function macProblem(name: string): (value: ConfigValue) => string | null {
  return (value) => {
    const names = Array.isArray(value) ? value.map(String) : [String(value)]
    if (names.length === 0) {
      const problem = 'At least one signature verification algorithm must be provided'
      return invalidValue(name, '[]', problem)
    }
    const unknown = names.find((each) => !(MAC_ALGORITHMS as readonly string[]).includes(each))
    if (unknown === undefined) return null
    const problem = `the algorithm is not supported; the supported algorithms are: [${MAC_ALGORITHMS.join(', ')}]`
    return invalidValue(name, unknown, problem)
  }
}
