import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Admin, LogDirDescription } from '../../src/client/index.ts'
import { brokersOf } from '../command-config.ts'
import { namesInHashOrder, partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import { requireInt } from '../java-values.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { exceptionClassOf } from '../../src/client/exception-classes.ts'
import { withCallName, ToolError } from '../tool-errors.ts'

export const logDirsTool: KafkaTool = {
  name: 'log-dirs',
  summary: 'Show replica sizes by log directory (kafka-log-dirs.sh).',
  about: 'This tool helps to query log directory usage on the specified brokers.',
  options: [
    option(
      'bootstrap-server',
      'REQUIRED: host:port of one or more brokers.',
      'The server(s) to use for bootstrapping',
    ),
    option(
      'command-config',
      'A properties file for the admin client.',
      'Admin client property file',
    ),
    flag('describe', 'REQUIRED: show the log directories.'),
    option('topic-list', 'Comma-separated topics to include.', 'Topic list', { defaultValue: '' }),
    option('broker-list', 'Comma-separated broker IDs to query.', 'Broker list', {
      defaultValue: '',
    }),
  ],
  check: (options) => requireOptions(options, ['bootstrap-server', 'describe']),
  connection: brokersOf,
  run,
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const topics = new Set(itemsOf(options, 'topic-list'))
  const { endpoints } = await withCallName('listNodes', admin.cluster.brokers())
  const all = endpoints.map(({ id }) => id)
  const requested = itemsOf(options, 'broker-list')
    .map(requireInt)
    .sort((a, b) => a - b)
  const unknown = requested.filter((id) => !all.includes(id))
  if (unknown.length > 0) {
    throw new ToolError(
      `ERROR: The given brokers do not exist from --broker-list: ${unknown.join(',')}. ` +
        `Current existent brokers: ${all.join(',')}`,
    )
  }
  const brokers = requested.length === 0 ? all : [...new Set(requested)]
  io.out('Querying brokers for log directories information')
  const described = await Promise.all(
    brokers.map(async (broker) => ({
      broker,
      logDirs: await withCallName('describeLogDirs', admin.logDirs.describe(broker)),
    })),
  )
  io.out(`Received log directory information from brokers ${brokers.join(',')}`)
  io.out(logDirsJson(described, topics))
}

interface BrokerLogDirs {
  readonly broker: number
  readonly logDirs: readonly LogDirDescription[]
}

/** Keys and partitions are in the same order as in Kafka's output. No topics means all. */
export function logDirsJson(
  described: readonly BrokerLogDirs[],
  topics: ReadonlySet<string>,
): string {
  const brokers = described.map(({ broker, logDirs }) => {
    const byPath = new Map(logDirs.map((each) => [each.path, each]))
    const shown = namesInHashOrder([...byPath.keys()]).flatMap((path) => byPath.get(path) ?? [])
    return { broker, logDirs: shown.map((each) => logDirJson(each, topics)) }
  })
  return JSON.stringify({ brokers, version: 1 })
}

function logDirJson(
  { path, error, replicas }: LogDirDescription,
  topics: ReadonlySet<string>,
): object {
  // Kafka copies one HashMap into another, so keys that share a bucket keep the first order.
  const shown = partitionsInHashOrder(replicas).filter(
    ({ topic }) => topics.size === 0 || topics.has(topic),
  )
  return {
    partitions: partitionsInHashOrder(shown).map((replica) => ({
      partition: topicPartitionKey(replica.topic, replica.partition),
      size: replica.sizeBytes,
      offsetLag: replica.offsetLag,
      isFuture: replica.isFuture,
    })),
    error: error === null ? null : exceptionClassOf(error.code),
    logDir: path,
  }
}

function itemsOf(options: ParsedOptions, name: string): readonly string[] {
  return (options.value(name) ?? '').split(',').filter((item) => item !== '')
}
