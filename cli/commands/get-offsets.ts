import {
  keyOf,
  partitionsOfTopics,
  topicPartitionKey,
  type TopicPartition,
} from '../../src/base/topic-partition.ts'
import type { Admin } from '../../src/client/index.ts'
import { brokersOf } from '../command-config.ts'
import {
  filterByLists,
  filterByRules,
  withoutInternal,
  type PartitionFilter,
} from '../get-offsets/partition-filter.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import {
  executionMessage,
  isFromCluster,
  ToolError,
  UsageError,
  withCallName,
} from '../tool-errors.ts'

const ADDRESS = /^(?:[A-Za-z_]+:\/\/)?(?:\[[0-9a-fA-F:.%]+\]|[^:[\]\s]+):\d+$/
/** The names of ListOffsets' special timestamps. */
const SPECIAL: ReadonlyMap<string, number> = new Map([
  ['latest', -1],
  ['earliest', -2],
  ['max-timestamp', -3],
  ['earliest-local', -4],
  ['latest-tiered', -5],
  ['earliest-pending-upload', -6],
])

export const getOffsetsTool: KafkaTool = {
  name: 'get-offsets',
  summary: 'Show the offsets of partitions (kafka-get-offsets.sh).',
  about: 'An interactive shell for getting topic-partition offsets.',
  options: [
    option(
      'bootstrap-server',
      'REQUIRED: host:port of one or more brokers.',
      'HOST1:PORT1,...,HOST3:PORT3',
    ),
    option(
      'topic-partitions',
      'Comma-separated TOPIC:PARTITIONS filters. TOPIC is a regular expression. PARTITIONS is ' +
        'N, FROM-TO (TO is exclusive), FROM- or -TO. Omit either side to match all.',
      'topic1:1,topic2:0-3,topic3,topic4:5-,topic5:-3',
    ),
    option('topic', 'Topic name or regular expression (default: all topics).', 'topic'),
    option('partitions', 'Comma-separated partitions (default: all).', 'partition ids'),
    option(
      'time',
      'Look up the first offset at or after this timestamp (ms), or a named offset.',
      '<timestamp> / -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / ' +
        '-5 or latest-tiered / -6 or earliest-pending-upload',
      { defaultValue: 'latest' },
    ),
    option('command-config', 'A properties file for the admin client.', 'config file'),
    flag('exclude-internal-topics', 'Omit internal topics.'),
  ],
  check: (options) => {
    requireOptions(options, ['bootstrap-server'])
    checkAddresses(options.value('bootstrap-server') ?? '')
    parseOffsetTime(options.value('time') ?? '')
    filterOf(options)
  },
  connection: brokersOf,
  run,
  report: (error, _phase, io) => {
    io.err(`Error occurred: ${executionMessage(error)}`)
  },
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const timestampMs = parseOffsetTime(options.value('time') ?? '')
  const partitions = await partitionsOf(admin, filterOf(options))
  if (partitions.length === 0) {
    throw new ToolError('Could not match any topic-partitions with the specified filters')
  }
  const queries = partitions.map((each) => ({ ...each, timestampMs }))
  const results = await admin.records.offsets(queries)
  for (const { topic, partition } of partitions) {
    const key = topicPartitionKey(topic, partition)
    const result = results.get(key)
    if (!isFromCluster(result)) continue
    const why = executionMessage(result)
    io.err(`Skip getting offsets for topic-partition ${key} due to error: ${why}`)
  }
  for (const each of [...partitions].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))) {
    const result = results.get(keyOf(each))
    if (result === undefined || result instanceof Error || result.offset < 0) continue
    io.out(`${each.topic}:${each.partition}:${result.offset}`)
  }
}

/** Sorted by topic and partition. */
async function partitionsOf(
  admin: Admin,
  filter: PartitionFilter,
): Promise<readonly TopicPartition[]> {
  const all = await withCallName('listTopics', admin.listTopics({ includeInternal: true }))
  const names = all.map(({ name }) => name).filter((name) => filter.isTopicWanted(name))
  const topics = names.length === 0 ? [] : await admin.topics.describe(names)
  return partitionsOfTopics(topics).filter((each) => filter.isWanted(each))
}

function filterOf(options: ParsedOptions): PartitionFilter {
  const rules = options.value('topic-partitions')
  const topics = options.value('topic')
  const partitions = options.value('partitions')
  if (rules !== null && (topics !== null || partitions !== null)) {
    throw new ToolError('--topic-partitions cannot be used with --topic or --partitions')
  }
  const filter = rules === null ? filterByLists(topics, partitions) : filterByRules(rules)
  return options.has('exclude-internal-topics') ? withoutInternal(filter) : filter
}

function checkAddresses(servers: string): void {
  if (servers.split(',').every((server) => ADDRESS.test(server.trim()))) return
  throw new UsageError('Please provide valid host:port like host1:9091,host2:9092\n')
}

/** Converts `--time` to a ListOffsets timestamp. Throws `ToolError`. */
export function parseOffsetTime(text: string): number {
  const special = SPECIAL.get(text)
  if (special !== undefined) return special
  if (/^[+-]?\d+$/.test(text)) return Number(text)
  throw new ToolError(
    `Malformed time argument ${text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / ` +
      '-4 or earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a specified long format timestamp',
  )
}
