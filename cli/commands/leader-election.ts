import { hasErrorCode, TimeoutError } from '../../src/base/errors.ts'
import { keyOf, partitionOfKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { KafkaError, Admin, ElectionType } from '../../src/client/index.ts'
import { brokersOf, readTextFile } from '../command-config.ts'
import { partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import { duplicates } from '../java-values.ts'
import { parseJson } from '../json-input.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import type { ToolConnection } from '../tool-admin.ts'
import { executionMessage, withCallName, OptionError, ToolError } from '../tool-errors.ts'

/** Defaults that the properties file can override. */
const TIMEOUTS = { 'default.api.timeout.ms': '30000', 'request.timeout.ms': '15000' }
const SELECTORS = ['topic', 'all-topic-partitions', 'path-to-json-file'] as const

export const leaderElectionTool: KafkaTool = {
  name: 'leader-election',
  summary: 'Trigger preferred or unclean leader elections (kafka-leader-election.sh).',
  about:
    'This tool attempts to elect a new leader for a set of topic partitions. The type of elections ' +
    'supported are preferred replicas and unclean replicas.',
  options: [
    option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'host:port'),
    option('admin.config', 'DEPRECATED: use --command-config.', 'config file'),
    option('command-config', 'A properties file for the admin client.', 'Config file'),
    option(
      'path-to-json-file',
      'A JSON file with the partitions:\n' +
        '{"partitions":\n  [{"topic": "foo", "partition": 1},\n   {"topic": "foobar", "partition": 2}]\n}',
      'Path to JSON file',
    ),
    option('topic', 'Topic of the partition; requires --partition.', 'topic name'),
    option('partition', 'Partition number; requires --topic.', 'partition id', {
      type: 'Integer',
    }),
    flag('all-topic-partitions', 'Run the election for every eligible partition.'),
    option(
      'election-type',
      'REQUIRED: "preferred" elects the first assigned replica. "unclean" elects any live ' +
        'replica of a leaderless partition, which can lose data.',
      'election type',
    ),
  ],
  check,
  connection,
  run,
}

function check(options: ParsedOptions, io: ToolIo): void {
  const missing = ['bootstrap-server', 'election-type'].filter((name) => !options.has(name))
  if (missing.length > 0) throw new ToolError(`Missing required option(s): ${missing.join(', ')}`)
  if (SELECTORS.filter((name) => options.has(name)).length !== 1) {
    throw new ToolError(
      `One and only one of the following options is required: ${SELECTORS.join(', ')}`,
    )
  }
  if (options.has('topic') && !options.has('partition')) {
    throw new ToolError('Missing required option(s): partition')
  }
  if (!options.has('topic') && options.has('partition')) {
    throw new ToolError('Option partition is only allowed if topic is used')
  }
  forbidTogether(options, 'admin.config', ['command-config'])
  electionTypeOf(options)
  partitionsOf(options)
  if (options.has('admin.config')) {
    io.out(
      'Option --admin.config has been deprecated and will be removed in a future version. ' +
        'Use --command-config instead.',
    )
  }
}

function connection(options: ParsedOptions): ToolConnection {
  const file = options.value('command-config') ?? options.value('admin.config')
  const brokers = brokersOf(options, file)
  return { ...brokers, properties: { ...TIMEOUTS, ...brokers.properties } }
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const type = electionTypeOf(options)
  const requested = partitionsOf(options)
  const outcomes = await elect(admin, type, requested, io)
  const tried = requested ?? [...outcomes.keys()].map(partitionOfKey)
  const keys = partitionsInHashOrder(tried).map(keyOf)
  const codeOf = (key: string): string | null => outcomes.get(key)?.code ?? null
  const elected = keys.filter((key) => outcomes.has(key) && codeOf(key) === null)
  const notNeeded = keys.filter((key) => codeOf(key) === 'ELECTION_NOT_NEEDED')
  if (elected.length > 0) {
    io.out(`Successfully completed leader election (${type}) for partitions ${elected.join(', ')}`)
  }
  if (notNeeded.length > 0) {
    io.out(`Valid replica already elected for partitions ${notNeeded.join(', ')}`)
  }
  const failed = keys.filter((key) => !notNeeded.includes(key) && codeOf(key) !== null)
  for (const key of failed) {
    const error = outcomes.get(key)
    const why = error === null || error === undefined ? '' : executionMessage(error)
    io.out(`Error completing leader election (${type}) for partition: ${key}: ${why}`)
  }
  if (failed.length > 0) throw new ToolError(`${failed.length} replica(s) could not be elected`)
}

/** Like Kafka's tool, reports a timeout or authorization failure on both output streams. */
async function elect(
  admin: Admin,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
  io: ToolIo,
): Promise<ReadonlyMap<string, KafkaError | null>> {
  try {
    return await withCallName('electLeaders', admin.reassignments.elect(type, partitions))
  } catch (error) {
    const message =
      error instanceof TimeoutError
        ? 'Timeout waiting for election results'
        : hasErrorCode(error, 'CLUSTER_AUTHORIZATION_FAILED')
          ? 'Not authorized to perform leader election'
          : null
    if (message === null) throw error
    io.out(message)
    throw new ToolError(message, undefined, { cause: error })
  }
}

function electionTypeOf(options: ParsedOptions): ElectionType {
  const text = options.value('election-type') ?? ''
  const type = text.toUpperCase()
  if (type === 'PREFERRED' || type === 'UNCLEAN') return type
  throw new OptionError(`Cannot parse argument '${text}' of option election-type`)
}

/** Null means all partitions. */
function partitionsOf(options: ParsedOptions): readonly TopicPartition[] | null {
  const file = options.value('path-to-json-file')
  if (file !== null) return parseElectionPartitions(readElectionFile(file))
  const topic = options.value('topic')
  const partition = options.number('partition')
  return topic === null || partition === null ? null : [{ topic, partition }]
}

/** Kafka's tool wraps this error, so its class is part of the message. */
function readElectionFile(path: string): string {
  try {
    return readTextFile(path)
  } catch (error) {
    if (!(error instanceof ToolError)) throw error
    throw new ToolError(`${error.javaClass}: ${error.message}`, 'java.lang.RuntimeException')
  }
}

/** Parses `--path-to-json-file`. Throws `ToolError`. */
export function parseElectionPartitions(text: string): readonly TopicPartition[] {
  const json = parseJson(text, 'Replica election data is empty')
  const entries = json.get('partitions')
  if (entries === null) throw new ToolError('Replica election data is missing "partitions" field')
  const partitions = entries.array().map((each) => each.topicPartition())
  const keys = partitions.map(keyOf)
  const repeated = duplicates(keys)
  if (repeated.length === 0) return partitions
  throw new ToolError(
    `Replica election data contains duplicate partitions: [${repeated.join(', ')}]`,
  )
}
