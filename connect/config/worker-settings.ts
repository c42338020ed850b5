import { ConfigDef, setting, type ConfigKey } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import { clientConfigDefs } from '../../src/client/index.ts'
import { headerRulesProblem, listenersProblem } from './listener-settings.ts'

/** Settings of every worker (Kafka's WorkerConfig and RestServerConfig). */
const COMMON_SETTINGS: readonly ConfigKey[] = [
  setting('bootstrap.servers', 'list', undefined, {
    importance: 'high',
    valid: 'non-empty list',
    documentation:
      'A comma-separated list of `host:port` pairs for the initial connection to the cluster.',
  }),
  setting('client.dns.lookup', 'string', 'use_all_dns_ips', {
    valid: '[use_all_dns_ips, resolve_canonical_bootstrap_servers_only]',
    documentation: 'Ignored. In Apache Kafka, it selects how clients resolve broker host names.',
  }),
  setting('key.converter', 'class', undefined, {
    importance: 'high',
    documentation: 'The default converter for record keys. Configure it with `key.converter.*`.',
  }),
  setting('value.converter', 'class', undefined, {
    importance: 'high',
    documentation:
      'The default converter for record values. Configure it with `value.converter.*`.',
  }),
  setting('header.converter', 'class', 'org.apache.kafka.connect.storage.SimpleHeaderConverter', {
    importance: 'low',
    documentation: 'The default converter for header values.',
  }),
  setting('key.converter.plugin.version', 'string', null, {
    importance: 'low',
    documentation:
      'The required version range of the key converter. The worker does not start on a mismatch.',
  }),
  setting('value.converter.plugin.version', 'string', null, {
    importance: 'low',
    documentation:
      'The required version range of the value converter. The worker does not start on a mismatch.',
  }),
  setting('header.converter.plugin.version', 'string', null, {
    importance: 'low',
    documentation:
      'The required version range of the header converter. The worker does not start on a mismatch.',
  }),
  setting('task.shutdown.graceful.timeout.ms', 'long', 5000, {
    importance: 'low',
    documentation: 'The total time to wait for all tasks to stop, in milliseconds.',
  }),
  setting('offset.flush.interval.ms', 'long', 60_000, {
    importance: 'low',
    valid: '[1,...]',
    documentation: 'The interval between offset commits for a task, in milliseconds.',
  }),
  setting('offset.flush.timeout.ms', 'long', 5000, {
    importance: 'low',
    valid: '[1,...]',
    documentation:
      'The timeout of an offset commit, in milliseconds. The offsets are then committed in a later attempt.',
  }),
  setting('plugin.path', 'list', null, {
    importance: 'low',
    documentation: 'The paths to load additional plugins from.',
  }),
  setting('task.isolation', 'string', 'inline', {
    importance: 'low',
    valid: '[inline, thread]',
    documentation:
      "Whether tasks run on the worker's event loop (`inline`) or each in its own `thread`, where blocking does not affect other tasks. A connector can override this. Specific to Kafkette.",
  }),
  setting('kafkette.strict', 'boolean', false, {
    importance: 'low',
    documentation:
      'Whether bundled plugins ignore, reject or fail on everything that the Java plugins do. Otherwise each such case causes a warning. Specific to Kafkette.',
  }),
  setting('kafkette.allow.aws', 'boolean', true, {
    importance: 'low',
    documentation:
      "Whether the S3 sink may contact Amazon, for storage or for credentials. A fixture's workers default to false. Specific to Kafkette.",
  }),
  setting('plugin.discovery', 'string', 'hybrid_warn', {
    importance: 'low',
    valid: '(case insensitive) [ONLY_SCAN, SERVICE_LOAD, HYBRID_WARN, HYBRID_FAIL]',
    documentation: 'Ignored. In Apache Kafka, it selects the plugin discovery strategy.',
  }),
  setting('config.providers', 'list', [], {
    importance: 'low',
    documentation:
      'Aliases of config providers. Configure each with `config.providers.NAME.class` and `config.providers.NAME.param.*`.',
  }),
  setting('connector.client.config.override.policy', 'string', 'All', {
    documentation:
      'The client settings that connectors may override: `All`, `None`, `Principal` or `Allowlist`.',
  }),
  setting('connector.client.config.override.allowlist', 'list', [], {
    documentation: 'The client settings that the `Allowlist` policy permits.',
  }),
  setting('topic.creation.enable', 'boolean', true, {
    importance: 'low',
    documentation:
      'Whether source connectors may create topics according to their `topic.creation.*` settings.',
  }),
  setting('topic.tracking.enable', 'boolean', true, {
    importance: 'low',
    documentation: 'Whether to track the topics that each connector uses.',
  }),
  setting('topic.tracking.allow.reset', 'boolean', true, {
    importance: 'low',
    documentation: "Whether a connector's active topics can be reset through the REST API.",
  }),
  setting('metrics.sample.window.ms', 'long', 30_000, {
    importance: 'low',
    valid: '[0,...]',
    documentation: 'The length of a metrics sample window, in milliseconds.',
  }),
  setting('metrics.num.samples', 'int', 2, {
    importance: 'low',
    valid: '[1,...]',
    documentation: 'The number of samples per metric.',
  }),
  setting('metrics.recording.level', 'string', 'INFO', {
    importance: 'low',
    valid: '[INFO, DEBUG]',
    documentation: 'Ignored. All metrics are recorded at both levels.',
  }),
  setting('metric.reporters', 'list', ['org.apache.kafka.common.metrics.JmxReporter'], {
    importance: 'low',
    documentation: 'Ignored. In Apache Kafka, it lists the metrics reporter classes.',
  }),
  setting('listeners', 'list', ['http://:8083'], {
    importance: 'low',
    documentation:
      'A comma-separated list of REST listeners: `http://host:port` or `https://host:port`. Port 0 selects a free port.',
    check: listenersProblem('listeners'),
  }),
  setting('rest.advertised.host.name', 'string', null, {
    importance: 'low',
    documentation: 'The host name advertised to other workers.',
  }),
  setting('rest.advertised.port', 'int', null, {
    importance: 'low',
    documentation: 'The port advertised to other workers.',
  }),
  setting('rest.advertised.listener', 'string', null, {
    importance: 'low',
    documentation: 'The listener advertised to other workers: `http` or `https`.',
  }),
  setting('admin.listeners', 'list', null, {
    importance: 'low',
    documentation:
      'The listeners that serve `/admin`. Default: `listeners`. An empty list disables `/admin`.',
    check: listenersProblem('admin.listeners'),
  }),
  setting('rest.extension.classes', 'list', [], {
    importance: 'low',
    documentation: 'REST extensions to enable. Only `BasicAuthSecurityRestExtension` is available.',
    check: extensionsProblem,
  }),
  setting('access.control.allow.origin', 'string', '', {
    importance: 'low',
    documentation:
      'A comma-separated list of origins allowed to call the REST API (CORS), or `*` for all.',
  }),
  setting('access.control.allow.methods', 'string', '', {
    importance: 'low',
    documentation: 'The methods allowed in cross-origin requests. Default: GET, POST and HEAD.',
  }),
  setting('response.http.headers.config', 'string', '', {
    importance: 'low',
    documentation:
      'Comma-separated rules for response headers, such as `set X-Frame-Options:DENY`.',
    check: headerRulesProblem,
  }),
  setting('ssl.client.auth', 'string', 'none', {
    importance: 'low',
    valid: '[required, requested, none]',
    documentation: 'Whether HTTPS listeners request or require a client certificate.',
  }),
]

/** Settings of a distributed worker (Kafka's DistributedConfig), excluding client settings. */
const DISTRIBUTED_SETTINGS: readonly ConfigKey[] = [
  setting('group.id', 'string', undefined, {
    importance: 'high',
    documentation: 'The ID of the worker group to join.',
  }),
  setting('session.timeout.ms', 'int', 10_000, {
    importance: 'high',
    documentation:
      'A worker that sends no heartbeat for this many milliseconds is removed from the group.',
  }),
  setting('rebalance.timeout.ms', 'int', 60_000, {
    importance: 'high',
    documentation: 'The maximum time for workers to rejoin during a rebalance, in milliseconds.',
  }),
  setting('heartbeat.interval.ms', 'int', 3000, {
    importance: 'high',
    documentation: 'The heartbeat interval, in milliseconds.',
  }),
  setting('exactly.once.source.support', 'string', 'disabled', {
    importance: 'high',
    valid: '(case insensitive) [DISABLED, ENABLED, PREPARING]',
    documentation:
      'Whether source connectors write in transactions. In an existing cluster, set `preparing` on every worker before `enabled`.',
  }),
  setting('config.storage.topic', 'string', undefined, {
    importance: 'high',
    documentation:
      'The topic that stores connector and task configurations. Set its topic configs with `config.storage.*`.',
  }),
  setting('config.storage.replication.factor', 'short', 3, {
    importance: 'low',
    documentation:
      "The replication factor used to create the topic, or -1 for the broker's default.",
    check: replicationProblem('config.storage.replication.factor'),
  }),
  setting('offset.storage.topic', 'string', undefined, {
    importance: 'high',
    documentation:
      'The topic that stores source offsets. Set its topic configs with `offset.storage.*`.',
  }),
  setting('offset.storage.partitions', 'int', 25, {
    importance: 'low',
    documentation: "The partition count used to create the topic, or -1 for the broker's default.",
    check: partitionsProblem('offset.storage.partitions'),
  }),
  setting('offset.storage.replication.factor', 'short', 3, {
    importance: 'low',
    documentation:
      "The replication factor used to create the topic, or -1 for the broker's default.",
    check: replicationProblem('offset.storage.replication.factor'),
  }),
  setting('status.storage.topic', 'string', undefined, {
    importance: 'high',
    documentation:
      'The topic that stores connector and task statuses. Set its topic configs with `status.storage.*`.',
  }),
  setting('status.storage.partitions', 'int', 5, {
    importance: 'low',
    documentation: "The partition count used to create the topic, or -1 for the broker's default.",
    check: partitionsProblem('status.storage.partitions'),
  }),
  setting('status.storage.replication.factor', 'short', 3, {
    importance: 'low',
    documentation:
      "The replication factor used to create the topic, or -1 for the broker's default.",
    check: replicationProblem('status.storage.replication.factor'),
  }),
  setting('internal.topics.automatic.creation.enable', 'boolean', true, {
    documentation:
      "Whether the worker creates missing internal topics, including a connector's `offsets.storage.topic`. Otherwise a missing topic is an error.",
  }),
  setting('connect.protocol', 'string', 'sessioned', {
    importance: 'low',
    valid: '[eager, compatible, sessioned]',
    documentation: 'The newest rebalance protocol that this worker supports.',
  }),
  setting('scheduled.rebalance.max.delay.ms', 'int', 300_000, {
    importance: 'low',
    valid: '[0,...,2147483647]',
    documentation:
      'How long to wait for a departed worker before reassigning its connectors and tasks, in milliseconds.',
  }),
  setting('worker.sync.timeout.ms', 'int', 3000, {
    documentation:
      'How long a worker may take to catch up with the config topic before it leaves the group, in milliseconds.',
  }),
  setting('worker.unsync.backoff.ms', 'int', 300_000, {
    documentation:
      'How long a worker that failed to catch up waits before rejoining, in milliseconds (`eager` protocol only).',
  }),
  setting('inter.worker.key.generation.algorithm', 'string', 'HmacSHA256', {
    importance: 'low',
    documentation:
      'The algorithm for generating the session key that signs requests between workers.',
    check: macProblem('inter.worker.key.generation.algorithm'),
  }),
  setting('inter.worker.key.size', 'int', null, {
    importance: 'low',
    documentation: 'The session key size, in bits.',
  }),
  setting('inter.worker.key.ttl.ms', 'int', 3_600_000, {
    importance: 'low',
    valid: '[0,...,2147483647]',
    documentation: 'The lifetime of a session key, in milliseconds. 0 disables rotation.',
  }),
  setting('inter.worker.signature.algorithm', 'string', 'HmacSHA256', {
    importance: 'low',
    documentation: 'The algorithm for signing requests to other workers.',
    check: macProblem('inter.worker.signature.algorithm'),
  }),
  setting('inter.worker.verification.algorithms', 'list', ['HmacSHA256'], {
    importance: 'low',
    documentation: 'The signature algorithms accepted in requests from other workers.',
    check: macProblem('inter.worker.verification.algorithms'),
  }),
  setting('bootstrap.resolve.timeout.ms', 'long', 0, {
    importance: 'low',
    valid: '[0,...]',
    documentation: 'Ignored, as in Kafka Connect.',
  }),
  setting('metadata.cluster.check.enable', 'boolean', true, {
    importance: 'low',
    documentation: 'Not supported: brokers are not asked to detect a misrouted connection.',
  }),
  setting('request.timeout.ms', 'int', 40_000, {
    valid: '[0,...]',
    documentation: 'The maximum time to wait for a response from a broker, in milliseconds.',
  }),
]

const STANDALONE_SETTINGS: readonly ConfigKey[] = [
  setting('offset.storage.file.filename', 'string', undefined, {
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The file that stores source offsets.',
  }),
]

/** Kafka's StandaloneConfig. */
export const STANDALONE_CONFIG = new ConfigDef(
  [...COMMON_SETTINGS, ...STANDALONE_SETTINGS],
  'worker',
)

const ownNames = new Set([...COMMON_SETTINGS, ...DISTRIBUTED_SETTINGS].map(({ name }) => name))

/** Kafka's DistributedConfig, including the settings of the worker's own clients. */
export const DISTRIBUTED_CONFIG = new ConfigDef(
  [
    ...COMMON_SETTINGS,
    ...DISTRIBUTED_SETTINGS,
    ...[...clientConfigDefs.admin.keys.values()].filter(({ name }) => !ownNames.has(name)),
  ],
  'worker',
)

export const DISTRIBUTED_ONLY: ReadonlySet<string> = new Set(
  DISTRIBUTED_SETTINGS.map(({ name }) => name).filter((name) => name !== 'request.timeout.ms'),
)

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
