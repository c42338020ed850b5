import { toProblem } from '../../src/base/config-def.ts'
import {
  choiceSetting,
  ConnectorSettings,
  type SettingProblem,
  type SettingsDefinition,
  type SettingTable,
} from '../api/connector-settings.ts'
import type { SettingOptions, ValuesOf } from '../api/defined-config.ts'
import type { Properties } from '../api/plugin-types.ts'
import { regexProblem } from '../api/regex-problem.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { clientConfigDefs, parseClientConfig } from '../../src/client/index.ts'
import { clientSettings, type ClientKind, type FlowSide } from './client-settings.ts'

export const PACKAGE = 'org.apache.kafka.connect.mirror'
export const IDENTITY_POLICY = `${PACKAGE}.IdentityReplicationPolicy`
const DEFAULT_POLICY = `${PACKAGE}.DefaultReplicationPolicy`
const TOPIC_CHARACTERS = /^[\w.-]*$/
const MIN_INTERVAL_SECONDS = 0.01

type Setting<Type, Default> = SettingOptions & { readonly type: Type; readonly default: Default }

function flag(defaultValue: boolean, documentation: string): Setting<'boolean', boolean> {
  return { type: 'boolean', default: defaultValue, documentation }
}

/** Kafka accepts only whole seconds, which are too long for a test. */
function interval(defaultValue: number, what: string): Setting<'double', number> {
  return {
    type: 'double',
    default: defaultValue,
    documentation: `How often to ${what}. A negative value means never.`,
    check: (value) =>
      Number(value) < 0 || Number(value) >= MIN_INTERVAL_SECONDS
        ? null
        : `Invalid value ${String(value)}: expected at least ${MIN_INTERVAL_SECONDS} seconds, or a negative value for never`,
  }
}

function patterns(
  name: string,
  defaults: string,
  documentation: string,
): Setting<'list', string[]> {
  return {
    type: 'list',
    default: defaults.split(' '),
    documentation: `${documentation} Each regular expression must match the whole name.`,
    check: (value) =>
      (value as readonly string[])
        .map((pattern) => regexProblem(name, pattern))
        .find((problem) => problem !== null) ?? null,
  }
}

function replicas(defaultValue: number, topics: string): Setting<'short', number> {
  return {
    type: 'short',
    default: defaultValue,
    documentation: `The replication factor of ${topics}. -1 selects the brokers' default.`,
    check: (value) =>
      value === -1 || Number(value) > 0
        ? null
        : `Invalid value ${String(value)}: expected -1 or at least 1`,
  }
}

function topicNamePart(value: unknown): string | null {
  if (TOPIC_CHARACTERS.test(String(value))) return null
  return `Invalid value "${String(value)}": it becomes part of topic names, so it must consist of ASCII letters, digits, ".", "_" and "-"`
}

/** Adds each setting's name to the message of its check, for output that shows only the message. */
function named<Table extends SettingTable>(table: Table): Table {
  const entries = Object.entries(table).map(([name, options]) => {
    const check: SettingOptions['check'] = (value) => {
      const problem = toProblem(options.check?.(value))
      if (problem === null || problem.message.includes(name)) return problem
      return { kind: problem.kind, message: `${name}: ${problem.message}` }
    }
    return [name, { ...options, check }]
  })
  return Object.fromEntries(entries) as Table
}

const COMMON = {
  enabled: flag(true, 'Whether to replicate from the source to the target.'),
  'source.cluster.alias': {
    type: 'string',
    importance: 'high',
    documentation: 'The name of the source cluster.',
    check: topicNamePart,
  },
  'target.cluster.alias': {
    type: 'string',
    default: 'target',
    importance: 'high',
    documentation: 'The name of the target cluster.',
    check: topicNamePart,
  },
  'admin.timeout.ms': {
    type: 'long',
    default: 60_000,
    valid: '[1,...]',
    documentation: 'How long an admin request is retried.',
  },
  'replication.policy.class': choiceSetting(
    [DEFAULT_POLICY, IDENTITY_POLICY],
    'Whether remote topics are named ALIAS.TOPIC or keep their names.',
  ),
  'replication.policy.separator': {
    type: 'string',
    default: '.',
    documentation: 'The text between the alias and the topic.',
    check: topicNamePart,
  },
  'replication.policy.internal.topic.separator.enabled': flag(
    true,
    'Whether the names of internal topics also use replication.policy.separator.',
  ),
} as const

const TOPICS = {
  topics: patterns('topics', '.*', 'The topics to replicate.'),
  'topics.exclude': patterns(
    'topics.exclude',
    String.raw`mm2.*\.internal .*\.replica __.*`,
    'The topics not to replicate.',
  ),
  'emit.offset-syncs.enabled': flag(
    true,
    'Whether to write the offset syncs that offset translation needs.',
  ),
  'offset-syncs.topic.location': choiceSetting(
    ['source', 'target'],
    'The cluster that has the offset syncs topic.',
  ),
} as const

const SOURCE = {
  ...COMMON,
  ...TOPICS,
  'replication.factor': replicas(2, 'remote topics'),
  'offset-syncs.topic.replication.factor': replicas(3, 'the offset syncs topic'),
  'offset.lag.max': {
    type: 'long',
    default: 100,
    valid: '[0,...]',
    documentation: 'How many records may lie between two offset syncs of a partition.',
  },
  'consumer.poll.timeout.ms': {
    type: 'long',
    default: 1000,
    valid: '[0,...]',
    documentation: 'How long a task waits for records.',
  },
  'heartbeats.replication.enabled': flag(
    true,
    'Whether heartbeats are replicated even if the topic filter excludes them.',
  ),
  'refresh.topics.enabled': flag(true, 'Whether to look for new topics and partitions.'),
  'refresh.topics.interval.seconds': interval(600, 'look for new topics and partitions'),
  'sync.topic.configs.enabled': flag(true, 'Whether to copy changes of topic configs.'),
  'sync.topic.configs.interval.seconds': interval(600, 'copy topic configs'),
  'config.properties.exclude': patterns(
    'config.properties.exclude',
    'follower.replication.throttled.replicas leader.replication.throttled.replicas message.timestamp.difference.max.ms log.message.timestamp.before.max.ms log.message.timestamp.after.max.ms message.timestamp.type unclean.leader.election.enable min.insync.replicas',
    'The topic configs not to copy.',
  ),
  'use.defaults.from': choiceSetting(
    ['target', 'source'],
    'The cluster whose defaults apply to configs that the source topic does not set.',
  ),
  'sync.topic.acls.enabled': flag(true, 'Whether to copy topic ACLs.'),
  'sync.topic.acls.interval.seconds': interval(600, 'copy topic ACLs'),
} as const

const CHECKPOINT = {
  ...COMMON,
  ...TOPICS,
  groups: patterns('groups', '.*', 'The consumer groups whose offsets are translated.'),
  'groups.exclude': patterns(
    'groups.exclude',
    'console-consumer-.* connect-.* __.*',
    'The consumer groups to leave out.',
  ),
  'checkpoints.topic.replication.factor': replicas(3, 'the checkpoints topic'),
  'refresh.groups.enabled': flag(true, 'Whether to look for new consumer groups.'),
  'refresh.groups.interval.seconds': interval(600, 'look for new consumer groups'),
  'emit.checkpoints.enabled': flag(true, 'Whether to write checkpoints.'),
  'emit.checkpoints.interval.seconds': interval(60, 'write checkpoints'),
  'sync.group.offsets.enabled': flag(
    false,
    'Whether to commit translated offsets for groups that have no members on the target.',
  ),
  'sync.group.offsets.interval.seconds': interval(60, 'commit translated offsets'),
} as const

const HEARTBEAT = {
  ...COMMON,
  'heartbeats.topic.replication.factor': replicas(3, 'the heartbeats topic'),
  'emit.heartbeats.enabled': flag(true, 'Whether to write heartbeats.'),
  'emit.heartbeats.interval.seconds': interval(1, 'write a heartbeat'),
} as const

export type CommonValues = ValuesOf<typeof COMMON>
export type TopicValues = ValuesOf<typeof COMMON & typeof TOPICS>
export type MirrorSourceValues = ValuesOf<typeof SOURCE>
export type HeartbeatValues = ValuesOf<typeof HEARTBEAT>
export type CheckpointValues = ValuesOf<typeof CHECKPOINT>

const CONNECTION = [...clientConfigDefs.admin.keys.keys()]
const CUSTOM_CLASS = 'Kafkette cannot load Java classes.'

/** Dedicated mode gives one config to all three connectors, so each accepts the others' settings. */
const SHARED: Pick<
  SettingsDefinition<SettingTable>,
  'javaPlugin' | 'families' | 'ineffective' | 'unsupported'
> = {
  javaPlugin: 'Apache Kafka',
  families: [
    Object.keys({ ...SOURCE, ...CHECKPOINT, ...HEARTBEAT }).join(' '),
    ...['source', 'target'].map((side) =>
      CONNECTION.map((name) => `${side}.cluster.${name}`).join(' '),
    ),
    ...['', 'source.', 'target.'].map(
      (side) => `${side}admin.* ${side}consumer.* ${side}producer.*`,
    ),
    'security.protocol ssl.* sasl.* task.index task.assigned.* task.recreated.topics',
  ],
  ineffective: [
    {
      names: 'metric.reporters',
      reason: 'The worker exports the metrics for Prometheus.',
      accepted: ['org.apache.kafka.common.metrics.JmxReporter'],
    },
    {
      names: 'metric.names.formats',
      reason: 'The metrics have their legacy names.',
      accepted: ['legacy'],
    },
  ],
  unsupported: [
    {
      names: 'topic.filter.class',
      reason: CUSTOM_CLASS,
      accepted: [`${PACKAGE}.DefaultTopicFilter`],
    },
    {
      names: 'group.filter.class',
      reason: CUSTOM_CLASS,
      accepted: [`${PACKAGE}.DefaultGroupFilter`],
    },
    {
      names: 'config.property.filter.class',
      reason: CUSTOM_CLASS,
      accepted: [`${PACKAGE}.DefaultConfigPropertyFilter`],
    },
    {
      names: 'forwarding.admin.class',
      reason: CUSTOM_CLASS,
      accepted: ['org.apache.kafka.clients.admin.ForwardingAdmin'],
    },
  ],
}

export const sourceSettings = new ConnectorSettings({
  ...SHARED,
  rejectedByJava: fractionalIntervals,
  settings: named(SOURCE),
  warn: (values, properties) =>
    values.enabled ? [...removedNameWarnings(properties), ...namingWarnings(values)] : [],
  check: (values, properties) => {
    if (!values.enabled) return []
    const problems = flowProblems(values, properties, ['source', 'target'])
    const syncSetting = Object.keys(properties).find((name) => /^offset-syncs[.-]/.test(name))
    if (!values['emit.offset-syncs.enabled'] && syncSetting !== undefined) {
      const message = `${syncSetting} cannot be combined with emit.offset-syncs.enabled=false`
      problems.push({ name: 'emit.offset-syncs.enabled', message })
    }
    if (properties['exactly.once.support']?.trim() === 'required' && !readsCommitted(properties)) {
      const message =
        'exactly.once.support=required needs source.consumer.isolation.level=read_committed, or records of aborted transactions would be replicated'
      problems.push({ name: 'exactly.once.support', message })
    }
    return problems
  },
})

export const checkpointSettings = new ConnectorSettings({
  ...SHARED,
  rejectedByJava: fractionalIntervals,
  settings: named(CHECKPOINT),
  check: (values, properties) => {
    if (!values.enabled) return []
    const disabled = (['emit.checkpoints.enabled', 'emit.offset-syncs.enabled'] as const)
      .filter((name) => !values[name])
      .map((name) => ({ name, message: `MirrorCheckpointConnector cannot run with ${name}=false` }))
    return [...flowProblems(values, properties, ['source', 'target']), ...disabled]
  },
})

export const heartbeatSettings = new ConnectorSettings({
  ...SHARED,
  rejectedByJava: fractionalIntervals,
  settings: named(HEARTBEAT),
  check: (values, properties) => flowProblems(values, properties, ['target']),
})

/** Kafka parses only the connector's own settings, which are those in `values`. */
function fractionalIntervals(values: object, properties: Properties): readonly SettingProblem[] {
  return Object.entries(properties)
    .filter(([name]) => name.endsWith('.interval.seconds') && Object.hasOwn(values, name))
    .filter(([, text]) => !/^[+-]?\d+$/.test(text.trim()))
    .map(([name]) => ({ name, message: `${name} must be a whole number.` }))
}

export function isIdentity(values: CommonValues): boolean {
  return values['replication.policy.class'].toLowerCase() === IDENTITY_POLICY.toLowerCase()
}

/** Apache's identity policy then concludes that every topic came from the target. */
export function takesTopicsForCycles(values: CommonValues): boolean {
  return isIdentity(values) && values['source.cluster.alias'] === values['target.cluster.alias']
}

/** Apache ignores these names silently. A key may have the prefix of a flow or a cluster. */
export function removedNameWarnings(properties: Properties): readonly string[] {
  return Object.keys(properties)
    .filter(
      (key) =>
        /(^|\.)(topics|groups|config\.properties)\.blacklist$/.test(key) &&
        !key.includes('transforms.'),
    )
    .map(
      (key) =>
        `${key} excludes nothing, because Kafka 4.0 removed this name. Use ${key.replace(/blacklist$/, 'exclude')}`,
    )
}

function namingWarnings(values: CommonValues): readonly string[] {
  const { 'source.cluster.alias': source, 'target.cluster.alias': target } = values
  const bothAliases = `source.cluster.alias and target.cluster.alias are both "${source}"`
  if (takesTopicsForCycles(values)) {
    return [
      `${bothAliases}, so IdentityReplicationPolicy mirrors no topic, as in Apache Kafka. Give the clusters different aliases`,
    ]
  }
  const empty = (
    ['replication.policy.separator', 'source.cluster.alias', 'target.cluster.alias'] as const
  ).filter((name) => values[name] === '')
  if (empty.length === 0) {
    return source === target ? [`${bothAliases}. Cycle detection needs different aliases`] : []
  }
  const letters = [source, target].filter((alias) => alias.length === 1)
  const skipped =
    empty.includes('replication.policy.separator') && letters.length > 0 && !isIdentity(values)
      ? `, and skips topics that have "${letters.join('" or "')}" before their last character`
      : ''
  return [
    `With an empty ${new Intl.ListFormat('en-GB').format(empty)}, MirrorMaker cannot tell where a topic came from${skipped}. To keep topic names, set only replication.policy.class=${IDENTITY_POLICY}`,
  ]
}

export function readsCommitted(properties: Properties): boolean {
  return (
    clientSettings(properties, 'source', 'consumer')['isolation.level']?.trim() === 'read_committed'
  )
}

function flowProblems(
  values: CommonValues,
  properties: Properties,
  sides: readonly FlowSide[],
): SettingProblem[] {
  return sides.flatMap(
    (side) => clientProblem(properties, side, values[`${side}.cluster.alias`]) ?? [],
  )
}

function clientProblem(
  properties: Properties,
  side: FlowSide,
  alias: string,
): SettingProblem | null {
  const name = `${side}.cluster.bootstrap.servers`
  if ((clientSettings(properties, side, 'admin')['bootstrap.servers'] ?? '').trim() === '') {
    return { name, message: `Cluster "${alias}" has no address; set ${name}` }
  }
  const protocol = properties['security.protocol']?.trim().toUpperCase() ?? 'PLAINTEXT'
  if (
    protocol !== 'PLAINTEXT' &&
    !('security.protocol' in clientSettings(properties, side, 'admin'))
  ) {
    const message = `security.protocol does not apply to cluster "${alias}"; set ${side}.cluster.security.protocol, and give its ssl.* and sasl.* settings the same prefix`
    return { name: `${side}.cluster.security.protocol`, message }
  }
  for (const kind of ['admin', 'consumer', 'producer'] satisfies ClientKind[]) {
    try {
      parseClientConfig(kind, {
        'bootstrap.servers': 'unused:1',
        ...clientSettings(properties, side, kind),
      })
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      const involved = new Set([error.setting, ...error.conflictsWith])
      const culprit = Object.keys(properties).findLast((each) => {
        const [, setting] =
          new RegExp(`^(?:${side}\\.cluster|(?:${side}\\.)?${kind})\\.(.+)`).exec(each) ?? []
        return setting !== undefined && involved.has(setting)
      })
      return {
        name: culprit ?? name,
        kind: error.kind,
        message: `Invalid ${kind} setting for cluster "${alias}": ${error.message}`,
      }
    }
  }
  return null
}
