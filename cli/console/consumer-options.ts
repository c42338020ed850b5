import { randomInt } from 'node:crypto'
import type { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { Properties } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { ToolError, UsageError } from '../tool-errors.ts'
import {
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

export type StartAt = 'earliest' | 'latest' | number

export interface ConsumerPlan {
  readonly bootstrapServers: string
  readonly properties: Properties
  readonly from:
    | { readonly kind: 'topic'; readonly topic: string }
    | { readonly kind: 'include'; readonly pattern: JavaPattern }
    | {
        readonly kind: 'partition'
        readonly topic: string
        readonly partition: number
        readonly startAt: StartAt
      }
  /** Infinity means no limit. */
  readonly maxMessages: number
  readonly timeoutMs: number
  readonly skipsErrors: boolean
  readonly printsShutdown: boolean
  readonly formatter: MessageFormatter | SchemaOptions
}

/** Throws `UsageError`, `OptionError` or `ToolError` with Kafka's messages. */
export function consumerPlan(options: ParsedOptions, io: ToolIo): ConsumerPlan {
  checkCombinations(options)
  const old = (old: string, now: string): readonly string[] =>
    withDeprecatedName(options, { old, now }, deprecated, io)
  const formatterEntries = old('property', 'formatter-property')
  const entries = parseEntries(old('consumer-property', 'command-property'))
  const fromFile = settingsOfFile(old('consumer.config', 'command-config'))
  const group = groupOf(options, [fromFile, entries])
  const maxMessages = options.number('max-messages') ?? -1
  const timeoutMs = options.number('timeout-ms') ?? -1
  return {
    bootstrapServers: options.value('bootstrap-server') ?? '',
    properties: consumerProperties(options, { ...fromFile, ...entries }, group),
    from: source(options),
    maxMessages: maxMessages === -1 ? Infinity : maxMessages,
    timeoutMs: timeoutMs >= 0 ? timeoutMs : Infinity,
    skipsErrors: options.has('skip-message-on-error'),
    printsShutdown: options.has('enable-systest-events'),
    formatter: formatter(options, formatterEntries, io),
  }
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
function groupOf(options: ParsedOptions, configured: readonly Properties[]): string | null {
  const named = [options.value('group'), ...configured.map((each) => each['group.id'] ?? null)]
  const groups = [...new Set(named.filter((group) => group !== null))]
  if (groups.length > 1) {
    throw new UsageError(
      "The group ids provided in different places (directly using '--group', via '--command-property', or via " +
        `'--command-config') do not match. Detected group ids: ${groups.map((group) => `'${group}'`).join(', ')}`,
    )
  }
  if (groups.length > 0 && options.has('partition')) {
    throw new UsageError('Options group and partition cannot be specified together.')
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
