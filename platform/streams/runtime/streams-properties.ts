// The names that `properties` accepts, and the reasons why the rest of Java's are rejected.
import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import { withPrefix } from '../../../src/base/with-prefix.ts'
import { clientConfigDefs, type Properties } from '../../../src/client/client-config.ts'

const CLIENT_KINDS = {
  'main.consumer.': 'consumer',
  'restore.consumer.': 'consumer',
  'global.consumer.': 'consumer',
  'consumer.': 'consumer',
  'producer.': 'producer',
  'admin.': 'admin',
} as const

export type ClientPrefix = Exclude<keyof typeof CLIENT_KINDS, 'consumer.'>

export const TOPIC_PREFIX = 'topic.'

const HANDLER = 'pass a function as the option'
const SERDES = 'pass keySerde and valueSerde to each source, sink and store'
const STANDBYS = 'standby and warm-up replicas are not implemented'
const STORES = 'set storeType on each store'
const ASSIGNOR = 'tasks are always assigned by the built-in sticky assignor'
const METRICS = 'read metrics() instead'
const NO_GROUP = 'only the main consumer joins the group'
const COMMITS = 'Streams commits offsets itself; set commitIntervalMs'

/** The reason for each unsupported config, and the one value that is accepted, if there is one. */
const UNSUPPORTED: ReadonlyMap<string, readonly [reason: string, accepted?: string]> = new Map(
  Object.entries<readonly [string, string?]>({
    'acceptable.recovery.lag': [STANDBYS],
    'allow.auto.create.topics': ['source topics are never created', 'false'],
    'auto.commit.interval.ms': [COMMITS],
    'built.in.metrics.version': [METRICS],
    'default.deserialization.exception.handler': [`${HANDLER} deserializationExceptionHandler`],
    'default.dsl.store': [STORES],
    'default.key.serde': [SERDES],
    'default.production.exception.handler': [`${HANDLER} productionExceptionHandler`],
    'default.timestamp.extractor': [`${HANDLER} timestampExtractor`],
    'default.value.serde': [SERDES],
    'deserialization.exception.handler': [`${HANDLER} deserializationExceptionHandler`],
    'dsl.store.suppliers.class': [STORES],
    'enable.auto.commit': [COMMITS, 'false'],
    'enable.metrics.push': [METRICS, 'false'],
    'ensure.explicit.internal.resource.naming': ['names are not checked', 'false'],
    'exclude.internal.topics': ['patterns never match internal topics', 'true'],
    'global.consumer.group.instance.id': [NO_GROUP],
    'group.id': ['the group ID is the application ID'],
    'group.protocol': ['instances use the classic group protocol', 'classic'],
    'group.remote.assignor': [ASSIGNOR],
    'log.summary.interval.ms': [METRICS],
    'max.warmup.replicas': [STANDBYS],
    'metric.reporters': [METRICS],
    'metrics.recording.level': [METRICS],
    'num.standby.replicas': [STANDBYS, '0'],
    'num.stream.threads': ['an instance has one thread; start more instances', '1'],
    'partition.assignment.strategy': [ASSIGNOR],
    'poll.ms': ['an instance wakes up as soon as it has work'],
    'probing.rebalance.interval.ms': [STANDBYS],
    'processing.exception.handler': [`${HANDLER} processingExceptionHandler`],
    'processor.wrapper.class': ['processors cannot be wrapped'],
    'production.exception.handler': [`${HANDLER} productionExceptionHandler`],
    'rack.aware.assignment.strategy': [ASSIGNOR, 'none'],
    'rack.aware.assignment.tags': [ASSIGNOR],
    'restore.consumer.group.instance.id': [NO_GROUP],
    'restore.consumer.isolation.level': [
      'a store must not restore aborted updates',
      'read_committed',
    ],
    'rocksdb.config.setter': ['persistent stores use LMDB'],
    'task.assignor.class': [ASSIGNOR],
    'task.timeout.ms': ['a running instance retries timeouts without a limit, and logs them'],
    'topology.optimization': ['topologies are not optimized', 'none'],
    'transactional.id': ['it is derived from the application ID; set processingGuarantee'],
    'upgrade.from': ['there is no older rebalance protocol to upgrade from'],
    'window.size.ms': ['pass the size to WindowedSerdes.timeWindowed()'],
  }),
)

/** Throws `ConfigError` for a property that would have no effect. */
export function checkPropertyNames(properties: Properties, streamsNames: readonly string[]): void {
  const { consumer, producer } = clientConfigDefs
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith(TOPIC_PREFIX)) continue
    const [prefix = '', kind] =
      Object.entries(CLIENT_KINDS).find(([each]) => name.startsWith(each)) ?? []
    const bare = name.slice(prefix.length)
    const [reason, accepted] = UNSUPPORTED.get(name) ?? UNSUPPORTED.get(bare) ?? []
    if (value.toLowerCase() === accepted) continue
    if (reason !== undefined) {
      const problem =
        accepted === undefined ? 'is not supported' : `must be "${accepted}", not "${value}"`
      throw new ConfigError(`Property "${name}" ${problem}: ${reason}`)
    }
    const known =
      kind === undefined
        ? [...streamsNames, ...consumer.keys.keys(), ...producer.keys.keys()]
        : [...clientConfigDefs[kind].keys.keys()]
    if (known.includes(bare)) continue
    const prefixed = known.map((each) => prefix + each)
    throw new ConfigError(`Unknown property "${name}"${didYouMean(name, prefixed)}`)
  }
}

/** The properties of one client. A longer prefix takes precedence, as in Java. */
export function clientProperties(properties: Properties, prefix: ClientPrefix): Properties {
  const kind = CLIENT_KINDS[prefix]
  const { keys } = clientConfigDefs[kind]
  const shared = Object.entries(properties).filter(
    ([name]) => keys.has(name) && name !== 'client.id',
  )
  return {
    ...Object.fromEntries(shared),
    ...withPrefix(properties, `${kind}.`),
    ...withPrefix(properties, prefix),
  }
}
