import { randomInt } from 'node:crypto'
import type { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { AcknowledgeType, Properties } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'
import {
  overrideSettings,
  parseEntries,
  settingsOfFile,
  withoutJavaOnly,
  withDeprecatedName,
} from './client-settings.ts'
import { DEFAULT_FORMATTER } from './consumer-flags.ts'
import { formatterOf, type MessageFormatter } from './message-formatter.ts'
import { compilePatternOption } from './pattern-option.ts'
import { schemaOptionsOf, type SchemaOptions } from './schema-options.ts'

const GROUPS = 100_000
const SHARE_CONSUMER = 'console-share-consumer'

export type StartAt = 'earliest' | 'latest' | number

/** The settings that the console consumer and the console share consumer have in common. */
export interface ConsolePlan {
  readonly bootstrapServers: string
  readonly properties: Properties
  /** Infinity means no limit. */
  readonly maxMessages: number
  readonly timeoutMs: number
  /** What happens to a record that cannot be formatted. */
  readonly onError: 'failing' | 'skipping' | 'rejecting'
  readonly printsShutdown: boolean
  readonly formatter: MessageFormatter | SchemaOptions
}

export interface ConsumerPlan extends ConsolePlan {
  readonly from:
    | { readonly kind: 'topic'; readonly topic: string }
    | { readonly kind: 'include'; readonly pattern: JavaPattern }
    | {
        readonly kind: 'partition'
        readonly topic: string
        readonly partition: number
        readonly startAt: StartAt
      }
}

export interface ShareConsumerPlan extends ConsolePlan {
  readonly topic: string
  readonly acknowledgeType: AcknowledgeType
}

/** Throws `UsageError`, `OptionError` or `ToolError` with Kafka's messages. */
export function consumerPlan(options: ParsedOptions, io: ToolIo): ConsumerPlan {
  checkCombinations(options)
  const formatterEntries = valuesOf(options, 'property', 'formatter-property', io)
  const entries = parseEntries(valuesOf(options, 'consumer-property', 'command-property', io))
  const fromFile = settingsOfFile(valuesOf(options, 'consumer.config', 'command-config', io))
  const group = groupOf(options, [fromFile, entries], 'command')
  if (group !== null && options.has('partition')) {
    throw new UsageError('Options group and partition cannot be specified together.')
  }

  return {
    ...commonSettings(options),
    properties: consumerProperties(options, { ...fromFile, ...entries }, group),
    from: source(options),
    onError: options.has('skip-message-on-error') ? 'skipping' : 'failing',
    formatter: formatter(options, formatterEntries, io),
  }
}

/** Throws `UsageError`, `OptionError` or `ToolError` with Kafka's messages. */
export function shareConsumerPlan(options: ParsedOptions, io: ToolIo): ShareConsumerPlan {
  const topic = options.value('topic')
  if (topic === null) throw new UsageError('--topic is a required argument')
  requireOptions(options, ['bootstrap-server'])
  const types = (['reject', 'release'] as const).filter((name) => options.has(name))
  if (types.length > 1) {
    throw new UsageError('At most one of --reject and --release may be specified.')
  }

  const entries = parseEntries(valuesOf(options, 'consumer-property', 'command-property', io))
  const fromFile = settingsOfFile(valuesOf(options, 'consumer-config', 'command-config', io))
  const group = groupOf(options, [fromFile, entries], 'consumer') ?? SHARE_CONSUMER
  const configured = withoutJavaOnly({ 'client.id': SHARE_CONSUMER, ...fromFile, ...entries })
  const fixed = { 'group.id': group, 'share.acknowledgement.mode': 'explicit' }

  return {
    ...commonSettings(options),
    properties: overrideSettings(configured, fixed, io),
    topic,
    acknowledgeType: types[0] ?? 'accept',
    onError: options.has('reject-message-on-error') ? 'rejecting' : 'failing',
    formatter: formatter(options, valuesOf(options, 'property', 'formatter-property', io), io),
  }
}

function commonSettings(
  options: ParsedOptions,
): Omit<ConsolePlan, 'properties' | 'onError' | 'formatter'> {
  const maxMessages = options.number('max-messages') ?? -1
  const timeoutMs = options.number('timeout-ms') ?? -1
  return {
    bootstrapServers: options.value('bootstrap-server') ?? '',
    maxMessages: maxMessages === -1 ? Infinity : maxMessages,
    timeoutMs: timeoutMs >= 0 ? timeoutMs : Infinity,
    printsShutdown: options.has('enable-systest-events'),
  }
}

function valuesOf(options: ParsedOptions, old: string, now: string, io: ToolIo): readonly string[] {
  return withDeprecatedName(options, { old, now }, deprecated, io)
}

function checkCombinations(options: ParsedOptions): void {
  if (options.has('topic') === options.has('include')) {
    throw new UsageError('Exactly one of the following arguments is required: [topic], [include]')
  }
  if (options.has('partition')) {
    if (!options.has('topic')) {
      throw new UsageError('The topic is required when partition is specified.')
    }
    if (options.has('from-beginning') && options.has('offset')) {
      throw new UsageError('Options from-beginning and offset cannot be specified together.')
    }
  } else if (options.has('offset')) {
    throw new UsageError('The partition is required when offset is specified.')
  }
  requireOptions(options, ['bootstrap-server'])
}

function source(options: ParsedOptions): ConsumerPlan['from'] {
  const include = options.value('include')
  if (include !== null)
    return { kind: 'include', pattern: compilePatternOption('--include', include) }
  const topic = options.value('topic') ?? ''
  const partition = options.number('partition')
  if (partition === null) return { kind: 'topic', topic }
  return { kind: 'partition', topic, partition, startAt: startOf(options) }
}

function startOf(options: ParsedOptions): StartAt {
  if (!options.has('offset')) return options.has('from-beginning') ? 'earliest' : 'latest'
  const text = options.value('offset') ?? ''
  const named = text.toLowerCase()
  if (named === 'earliest' || named === 'latest') return named
  const offset = /^\+?\d+$/.test(text) ? Number(text) : Number.NaN
  if (Number.isSafeInteger(offset)) return offset
  throw new UsageError(
    `The provided offset value '${text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.`,
  )
}

/** The group ID from the flag, the file or the properties, which must all agree. */
function groupOf(
  options: ParsedOptions,
  configured: readonly Properties[],
  optionPrefix: string,
): string | null {
  const named = [options.value('group'), ...configured.map((each) => each['group.id'] ?? null)]
  const groups = [...new Set(named.filter((group) => group !== null))]
  if (groups.length > 1) {
    throw new UsageError(
      `The group ids provided in different places (directly using '--group', via '--${optionPrefix}-property', or via ` +
        `'--${optionPrefix}-config') do not match. Detected group ids: ${groups.map((group) => `'${group}'`).join(', ')}`,
    )
  }
  return groups[0] ?? null
}

function consumerProperties(
  options: ParsedOptions,
  configured: Properties,
  group: string | null,
): Properties {
  const isFromBeginning = options.has('from-beginning')
  const reset = configured['auto.offset.reset']
  if (isFromBeginning && reset !== undefined && reset !== 'earliest') {
    throw new ToolError(
      `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
    )
  }
  const isolation = options.value('isolation-level') ?? ''
  const isIsolationGiven = options.has('isolation-level')
  return {
    'client.id': 'console-consumer',
    'isolation.level': isolation,
    'auto.offset.reset': isFromBeginning ? 'earliest' : 'latest',
    // A generated group is used once, so it should leave no offsets behind.
    ...(group === null ? { 'enable.auto.commit': 'false' } : {}),
    ...withoutJavaOnly(configured),
    ...(isIsolationGiven ? { 'isolation.level': isolation } : {}),
    'group.id': group ?? `console-consumer-${randomInt(GROUPS)}`,
  }
}

function formatter(
  options: ParsedOptions,
  entries: readonly string[],
  io: ToolIo,
): ConsumerPlan['formatter'] {
  const className = options.value('formatter') ?? DEFAULT_FORMATTER
  const key = options.value('key-deserializer') ?? ''
  const value = options.value('value-deserializer') ?? ''
  const properties = {
    ...settingsOfFile(options.values('formatter-config')),
    ...(key === '' ? {} : { 'key.deserializer': key }),
    ...(value === '' ? {} : { 'value.deserializer': value }),
    ...parseEntries(entries),
  }
  const found =
    schemaOptionsOf('Formatter', { className, defaultClass: DEFAULT_FORMATTER }, properties) ??
    formatterOf(className, properties, io.err)
  if (found === null) throw new UsageError(className)
  return found
}

function deprecated(old: string, now: string): string {
  return `Option --${old} is deprecated and will be removed in a future version. Use --${now} instead.`
}
