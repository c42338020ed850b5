import type { CheckResult } from '../../../src/base/config-def.ts'
import {
  choiceSetting,
  type SettingProblem,
  type SettingTable,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import type { ConfigValue } from '../../../src/base/config-value.ts'
import { splitQualifiedName } from './qualified-names.ts'

function channelCheck(name: string, ...known: string[]): (value: ConfigValue) => CheckResult {
  return (value) => {
    const channel = String(value ?? '')
      .split(',')
      .find((each) => each !== '' && !known.includes(each.toLowerCase()))
    if (channel === undefined) return null
    const reason = channel === 'jmx' ? 'Kafkette has no JMX' : 'it would need a Java class'
    return {
      kind: 'unsupported',
      message: `Channel "${channel}" in ${name} is not supported, because ${reason}. The channels are ${known.join(', ')}.`,
    }
  }
}

export const SIGNAL_SETTINGS = {
  'signal.enabled.channels': {
    type: 'list',
    default: ['source'],
    check: channelCheck('signal.enabled.channels', 'source', 'kafka', 'file'),
    documentation: 'Where signals are read from: source, kafka and file.',
  },
  'signal.data.collection': {
    type: 'list',
    default: [],
    documentation: 'The qualified name of the table or collection for signals and watermarks.',
  },
  'signal.poll.interval.ms': {
    type: 'long',
    default: 5000,
    valid: '[1,...]',
    documentation: 'The interval between reads of the signal file.',
  },
  'signal.file': {
    type: 'string',
    default: 'file-signals.txt',
    documentation: 'The file with one signal on each line. The connector truncates it.',
  },
  'signal.kafka.topic': {
    type: 'string',
    default: '',
    documentation: 'The topic whose partition 0 has the signals. By default, PREFIX-signal.',
  },
  'signal.kafka.bootstrap.servers': {
    type: 'string',
    default: '',
    documentation: 'The brokers that have the signal topic.',
  },
  'signal.kafka.groupId': {
    type: 'string',
    default: 'kafka-signal',
    documentation: 'The consumer group that stores the position in the signal topic.',
  },
  'signal.emit.failure.max.retries': {
    type: 'int',
    default: 0,
    valid: '[0,...]',
    documentation: 'How often to retry a watermark that the database rejects.',
  },
  'signal.emit.failure.backoff.ms': {
    type: 'long',
    default: 10_000,
    valid: '[1,...]',
    documentation: 'The delay before a watermark is retried.',
  },
  'incremental.snapshot.chunk.size': {
    type: 'int',
    default: 1024,
    valid: '[0,...]',
    documentation: 'The number of rows that an incremental snapshot reads at a time.',
  },
  'incremental.snapshot.watermarking.strategy': choiceSetting(
    ['insert_insert', 'insert_delete'],
    'Whether a window is closed by a second row in the signal table, or by deleting the first.',
  ),
  'notification.enabled.channels': {
    type: 'list',
    default: [],
    check: channelCheck('notification.enabled.channels', 'sink', 'log'),
    documentation: 'Where notifications about snapshots are sent: sink and log.',
  },
  'notification.sink.topic.name': {
    type: 'string',
    default: '',
    documentation: 'The topic of the sink channel.',
  },
} as const satisfies SettingTable

export const READ_ONLY_SETTING = {
  'read.only': {
    type: 'boolean',
    default: false,
    documentation: 'Whether incremental snapshots use log positions instead of writing watermarks.',
  },
} as const satisfies SettingTable

export type SignalValues = ValuesOf<typeof SIGNAL_SETTINGS> & {
  readonly 'topic.prefix': string
  readonly 'skipped.operations': readonly string[]
  readonly 'read.only'?: boolean
}

export const SIGNAL_FAMILIES = ['signal.consumer.*']

export const SIGNAL_INEFFECTIVE = [
  {
    names: `signal.kafka.poll.timeout.ms signal.processor.semaphore.wait.ms
      signal.synchronous.batch.size`,
    reason: 'Signals are processed as soon as they arrive.',
  },
  {
    names: 'incremental.snapshot.allow.schema.changes',
    accepted: ['true', 'false'],
    reason: 'Each chunk is read with the current columns.',
  },
]

/** The namespace and name of the signal table, or null if there is none. */
export function signalTableOf(values: SignalValues): readonly [string, string] | null {
  const [namespace, name, ...rest] = splitQualifiedName(values['signal.data.collection'][0] ?? '')
  // The name of a MongoDB collection may contain dots.
  if (namespace !== undefined && name !== undefined && 'mongodb.connection.string' in values) {
    return [namespace, [name, ...rest].join('.')]
  }
  return namespace === undefined || name === undefined || rest.length > 0 ? null : [namespace, name]
}

export function signalProblems(values: SignalValues): readonly SettingProblem[] {
  const problems: SettingProblem[] = []
  if (values['signal.data.collection'].length > 1) {
    const name = 'signal.data.collection'
    problems.push({ name, message: `${name} must name only one table or collection.` })
  }
  const needs = [
    ['signal.enabled.channels', 'kafka', 'signal.kafka.bootstrap.servers'],
    ['notification.enabled.channels', 'sink', 'notification.sink.topic.name'],
  ] as const
  for (const [list, channel, name] of needs) {
    if (!values[list].includes(channel) || values[name] !== '') continue
    problems.push({ name, message: `The ${channel} channel in ${list} requires ${name}.` })
  }
  return problems
}

/** Describes the settings with which an incremental snapshot would never finish. */
export function signalWarnings(values: SignalValues): readonly string[] {
  const channels = values['signal.enabled.channels']
  const [table] = values['signal.data.collection']
  const warnings = (['kafka.topic', 'kafka.bootstrap.servers'] as const)
    .filter((name) => values[`signal.${name}`] !== '' && !channels.includes('kafka'))
    .map((name) => `signal.${name} has no effect, because signal.enabled.channels omits kafka`)
  for (const channel of [...channels, ...values['notification.enabled.channels']]) {
    if (channel !== channel.toLowerCase())
      warnings.push(`Channel "${channel}" has no effect, because its name must be in lower case`)
  }
  if (values['incremental.snapshot.chunk.size'] === 0)
    warnings.push('With incremental.snapshot.chunk.size=0, a snapshot will publish no rows')
  if (table === undefined) return warnings
  if (signalTableOf(values) === null) {
    return [
      ...warnings,
      `signal.data.collection has no effect. Expected two parts, as in inventory.signals, but found ${table}`,
    ]
  }
  if (values['read.only'] === true) return warnings
  const stalls = 'Incremental snapshots will not receive their watermarks, because'
  if (!channels.includes('source')) warnings.push(`${stalls} signal.enabled.channels omits source`)
  const needed = closesByDeleting(values) ? ['c', 'd'] : ['c']
  const skipped = values['skipped.operations'].find((op) => needed.includes(op.toLowerCase()))
  if (skipped !== undefined) warnings.push(`${stalls} skipped.operations contains ${skipped}`)
  return warnings
}

export function closesByDeleting(values: SignalValues): boolean {
  return values['incremental.snapshot.watermarking.strategy'].toLowerCase() === 'insert_delete'
}
