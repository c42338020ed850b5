// Runs the main actions of the command-line tools on a cluster with one broker and an authorizer.
import { writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import { compareReleases, type ReleaseName } from '../../../broker/index.ts'
import { eventually } from '../eventually.ts'
import { ADMIN_TOOLS } from '../process/admin-tools.ts'
import { consumerPerfTestTool } from '../../../cli/commands/consumer-perf-test.ts'
import { runProducerPerfTest } from '../../../cli/commands/producer-perf-test.ts'
import { streamsApplicationResetTool } from '../../../cli/commands/streams-application-reset.ts'
import { wordsOf } from '../process/command-words.ts'
import { runPlainLine, runWith } from '../process/tool-run.ts'
import type { Target } from './target.ts'

const TOOLS = {
  ...ADMIN_TOOLS,
  'producer-perf-test': (line: string) => runWith(runProducerPerfTest, line),
  'consumer-perf-test': (line: string) => runPlainLine(consumerPerfTestTool, line),
  'streams-application-reset': (line: string) => runPlainLine(streamsApplicationResetTool, line),
}
const UNSUPPORTED =
  /the broker (does not support|supports versions)|requires Kafka|is not supported/
const PRODUCE = 'producer-perf-test --topic ID --num-records 5 --record-size 1 --throughput -1'

/** A command line, a pattern for its output, and the first release with the API that it needs. */
const STEPS: readonly (readonly [line: string, output: string, since?: ReleaseName])[] = [
  [
    'topics --create --topic ID --partitions 1 --replication-factor 1 --config flush.ms=9',
    'Created',
  ],
  ['topics --describe --topic ID', 'Partition: 0 Leader: 1'],
  [PRODUCE, '5 records sent'],
  ['get-offsets --topic ID', 'ID:0:5'],
  ['get-offsets --topic ID --time max-timestamp', 'ID:0:[0-4]', '3.0'],
  ['consumer-perf-test --topic ID --group ID --num-records 5', ', 5, '],
  ['consumer-groups --list --type classic', 'ID'],
  ['consumer-groups --list --state empty', 'ID Empty', '2.6'],
  ['consumer-groups --reset-offsets --group ID --topic ID --to-offset 2 --execute', 'ID ID 0 2'],
  ['consumer-groups --describe --group ID', 'ID ID 0 2 5 3'],
  ['groups --list', 'ID'],
  ['streams-application-reset --application-id ID --input-topics ID', 'Offset: 0'],
  ['consumer-groups --delete --group ID', 'successful', '1.1'],
  ['share-groups --describe --group ID', 'not found', '4.2'],
  ['streams-groups --describe --group ID', 'not found', '4.2'],
  ['configs --alter --topic ID --add-config segment.ms=60000', 'Completed', '0.11.0'],
  ['configs --describe --topic ID', 'flush.ms=9 .* segment.ms=60000', '0.11.0'],
  ['configs --alter --client ID --add-config producer_byte_rate=9', 'Completed', '2.6'],
  ['configs --alter --user ID --add-config SCRAM-SHA-256=[password=a]', 'Completed', '2.7'],
  ['acls --add --allow-principal User:a --operation Read --topic ID', 'READ', '0.11.0'],
  ['acls --list', 'name=ID.*User:a', '0.11.0'],
  ['delete-records --offset-json-file FILE', 'low_watermark: 2', '0.11.0'],
  ['log-dirs --describe --topic-list ID', '"ID-0"', '1.0'],
  ['reassign-partitions --execute --reassignment-json-file FILE', 'Successfully started', '2.4'],
  ['leader-election --election-type preferred --topic ID --partition 0', 'ID-0', '2.2'],
  [`${PRODUCE} --transactional-id ID`, '5 records sent', '0.11.0'],
  ['transactions describe --transactional-id ID', 'CompleteCommit', '3.0'],
  ['cluster list-endpoints', '127.0.0.1'],
  ['broker-api-versions', 'Produce\\(0\\): 0 to'],
  ['metadata-quorum describe --status', 'LeaderId: 1', '3.3'],
  ['features describe', '^$|metadata.version'],
  ['client-metrics --list', '^$', '3.7'],
  ['topics --alter --topic ID --partitions 2', '^$', '1.0'],
  ['topics --delete --topic ID', '^$'],
]

/** Each action works, or says that the broker is too old for it. */
export async function checkTools(target: Target, release: ReleaseName): Promise<void> {
  const file = target.path('partitions.json')
  const partitions = [{ topic: target.id, partition: 0, offset: 2, replicas: [1] }]
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))

  for (const [line, output, since = release] of STEPS) {
    const [tool, ...words] = wordsOf(line.replaceAll('ID', target.id).replace('FILE', file))
    words.splice(tool === 'cluster' ? 1 : 0, 0, '--bootstrap-server', target.bootstrapServers)
    const expected = compareReleases(release, since) >= 0 ? new RegExp(output) : UNSUPPORTED

    const check = async (): Promise<void> => {
      const { out, err } = await TOOLS[tool as keyof typeof TOOLS](words.join(' '))
      const text = (out + err).replaceAll(target.id, 'ID').replaceAll(/\s+/g, ' ').trim()
      expect(text, `the output of ${line}`).toMatch(expected)
      if (expected !== UNSUPPORTED) expect(text, `the output of ${line}`).not.toMatch(UNSUPPORTED)
    }
    // Brokers apply a change shortly after the response.
    await (/describe|list/.test(line) ? eventually(check) : check())
  }
}
