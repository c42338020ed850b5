import { keyOf, topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Admin, RecordsToDelete } from '../../src/client/index.ts'
import { brokersOf, readTextFile } from '../command-config.ts'
import { duplicates } from '../java-values.ts'
import { checkJsonVersion, parseJson } from '../json-input.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { findMissingPartitions } from '../offsets/missing-partitions.ts'
import { option, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { executionMessage, isFromCluster, ToolError } from '../tool-errors.ts'

export const deleteRecordsTool: KafkaTool = {
  name: 'delete-records',
  summary: "Delete a partition's records below an offset (kafka-delete-records.sh).",
  about: 'This tool helps to delete records of the given partitions down to the specified offset.',
  options: [
    option(
      'bootstrap-server',
      'REQUIRED: host:port of one or more brokers.',
      'server(s) to use for bootstrapping',
    ),
    option(
      'offset-json-file',
      'REQUIRED: a JSON file with the first offset to keep in each partition (-1: high watermark):\n' +
        '{"partitions":\n  [{"topic": "foo", "partition": 1, "offset": 1}],\n "version":1\n}',
      'Offset json file path',
    ),
    option(
      'command-config',
      'A properties file for the admin client.',
      'command config property file path',
    ),
  ],
  check: (options) => requireOptions(options, ['bootstrap-server', 'offset-json-file']),
  connection: brokersOf,
  run,
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const records = parseRecordsToDelete(readTextFile(options.value('offset-json-file') ?? ''))
  io.out('Executing records delete operation')
  const outcomes = await deleteRecords(admin, records)
  io.out('Records delete operation completed:')
  for (const { topic, partition } of records) {
    const key = topicPartitionKey(topic, partition)
    const outcome = outcomes.get(key)
    const status =
      outcome instanceof Error
        ? `error: ${executionMessage(outcome)}`
        : `low_watermark: ${outcome ?? -1}`
    io.out(`partition: ${key}\t${status}`)
  }
}

/** The new low watermark or the error of each partition. */
async function deleteRecords(
  admin: Admin,
  records: readonly RecordsToDelete[],
): Promise<ReadonlyMap<string, number | Error>> {
  try {
    const missing = await findMissingPartitions(admin, records)
    const deleted = await admin.records.delete(records.filter((each) => !missing.has(keyOf(each))))
    return new Map([...missing, ...deleted])
  } catch (error) {
    if (!isFromCluster(error)) throw error
    return new Map(records.map((each) => [keyOf(each), error]))
  }
}

/** Parses `--offset-json-file`. Throws `ToolError`. */
export function parseRecordsToDelete(text: string): readonly RecordsToDelete[] {
  const json = parseJson(text, 'The input string is not a valid JSON')
  checkJsonVersion(json)
  const partitions = json.get('partitions')
  if (partitions === null) throw new ToolError('Missing partitions field')
  const records = partitions
    .array()
    .map((each) => ({ ...each.topicPartition(), offset: each.field('offset').long() }))
  const repeated = duplicates(records.map(keyOf))
  if (repeated.length === 0) return records
  throw new ToolError(`Offset json file contains duplicate topic partitions: ${repeated.join(',')}`)
}
