// Runs Apache Kafka's share group tools and ours on the same Kafkette broker, and compares their
// output. Skipped without Java and Maven.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { eventually } from '../../support/eventually.ts'
import { ADMIN_TOOLS } from '../../support/process/admin-tools.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import type { ToolOutcome } from '../../support/process/tool-run.ts'
import { KafkaTools } from '../cli/kafka-tools.ts'
import { findKafka } from '../find-kafka.ts'

const COLUMNS = ['key', 'partition', 'offset', 'delivery', 'epoch', 'headers', 'timestamp']
const RECORDS = ['a', 'b', 'c'].map((value) => ({ key: 'k', value, partition: 0 }))

const runtime = await findKafka()
let directory: string
let k: Cluster
let kafkaTools: KafkaTools

async function prepareGroup(name: string): Promise<void> {
  const configs = {
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': `dlq.${name}`,
  }
  const changes = Object.entries(configs).map(([key, value]) => ({
    name: key,
    operation: 0,
    value,
  }))
  await k.admin.configs.alter({ type: 32, name }, changes)
}

async function runConsumer(line: string): Promise<ToolOutcome> {
  await using cli = kafkette('console-share-consumer', ...line.split(' '))
  const { code, stdout, stderr } = await cli.end()
  return { code: code ?? -1, out: stdout, err: stderr }
}

/**
 * A usage error is followed by the options, which are described in other words. Only Java
 * prints a stack trace.
 */
function withoutUsage({ code, out, err }: ToolOutcome): ToolOutcome {
  return { code, out, err: err.startsWith('org.apache.kafka.') ? '' : err.split('\n')[0]! }
}

describe.skipIf(runtime === null)("beside Apache Kafka's tools", () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kafkette-share-'))
    writeFileSync(join(directory, 'plan.csv'), 'work,0,2\nwork,1,7\n')
    kafkaTools = new KafkaTools(runtime!)
    k = await startCluster({
      topics: { work: { partitions: 2, records: RECORDS } },
      properties: { 'errors.deadletterqueue.auto.create.topics.enable': true },
      leaks: 'ignore',
    })
    await k.admin.shareGroups.alterOffsets('idle', [{ topic: 'work', partition: 0, offset: 1 }])
  })

  afterAll(async () => {
    kafkaTools[Symbol.dispose]()
    await k.stop()
    rmSync(directory, { recursive: true })
  })

  it.each([
    ['accept', 0, COLUMNS.map((name) => `--formatter-property print.${name}=true`).join(' ')],
    ['reject', 3, '--reject --consumer-property max.poll.records=1'],
    ['release', 0, '--release --property print.delivery=true --enable-systest-events'],
  ])('console-share-consumer can %s records', async (name, deadLetters, flags) => {
    const line = `--bootstrap-server ${k.bootstrapServers} --topic work --max-messages 3 ${flags}`
    const groups = [`${name}-java`, `${name}-ours`]
    for (const group of groups) await prepareGroup(group)

    const expected = await kafkaTools.runAlone(
      'console-share-consumer',
      `${line} --group ${groups[0]}`,
    )
    expect(await runConsumer(`${line} --group ${groups[1]}`)).toEqual(expected)
    for (const group of groups) {
      await eventually(async () => {
        const [first] = await k.admin.shareGroups.offsets(group)
        expect(first?.lag).toBe(name === 'release' ? RECORDS.length : 0)
      })
      const written = deadLetters === 0 ? [] : await k.read(`dlq.${group}`)
      expect(written).toHaveLength(deadLetters)
    }
  })

  it.each([
    '{s}',
    '--topic work',
    '{s} --topic work --reject --release',
    '{s} --topic work --group a --command-property group.id=b',
  ])('console-share-consumer rejects %s', async (flags) => {
    const line = flags.replace('{s}', `--bootstrap-server ${k.bootstrapServers}`)
    const expected = await kafkaTools.run('console-share-consumer', line)
    expect(withoutUsage(await runConsumer(line))).toEqual(withoutUsage(expected))
  })

  it.each([
    '--group idle --topic work --to-current --dry-run',
    '--group idle --all-topics --to-current --dry-run --export',
    '--group idle --topic work --to-offset 2 --dry-run',
    '--group idle --from-file {plan} --dry-run',
    '--group new --from-file {plan} --execute --export',
    '--group none --all-topics --to-latest --dry-run',
    '--group none --all-topics --to-latest --dry-run --export',
    '--group none --topic work --to-current --dry-run',
    '--group idle --topic work --from-file {plan} --dry-run',
    '--group idle --all-topics --from-file {plan} --dry-run',
    '--group idle --topic work --all-topics --to-latest --dry-run',
    '--group idle --topic work --to-offset 1 --to-current --dry-run',
    '--group idle --topic work:9 --to-offset 1 --dry-run',
  ])('share-groups --reset-offsets %s', async (flags) => {
    const options = flags.replace('{plan}', join(directory, 'plan.csv'))
    const line = `--bootstrap-server ${k.bootstrapServers} --reset-offsets ${options}`

    const actual = await ADMIN_TOOLS['share-groups'](line)
    expect(withoutUsage(actual)).toEqual(withoutUsage(await kafkaTools.run('share-groups', line)))
  })
})
