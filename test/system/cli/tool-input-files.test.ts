import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readProperties } from '../../../cli/command-config.ts'
import { configsTool } from '../../../cli/commands/configs.ts'
import { consumerGroupsTool } from '../../../cli/commands/consumer-groups.ts'
import { deleteRecordsTool } from '../../../cli/commands/delete-records.ts'
import { leaderElectionTool } from '../../../cli/commands/leader-election.ts'
import { reassignPartitionsTool } from '../../../cli/commands/reassign-partitions.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { ServerFolder } from '../../support/process/server-files.ts'
import { runLine, runPlainLine, type ToolOutcome } from '../../support/process/tool-run.ts'

const BOM = '\uFEFF'
const folder = new ServerFolder()
let k: Cluster

beforeAll(async () => {
  k = await startCluster({ topics: { t: { partitions: 2 }, 7: {} } })
})
afterAll(async () => {
  await k.stop()
  folder[Symbol.dispose]()
})

function fileWith(content: string | Buffer): string {
  const path = join(folder.path, 'input')
  writeFileSync(path, content)
  return path
}

const lineWith = (flags: string, content: string): string =>
  `--bootstrap-server ${k.bootstrapServers} ${flags} ${fileWith(content)}`

describe.each([
  ['--offset-json-file', deleteRecordsTool],
  ['--verify --reassignment-json-file', reassignPartitionsTool],
  ['--election-type preferred --path-to-json-file', leaderElectionTool],
])('%s', (flags, tool) => {
  it('accepts a byte order mark', async () => {
    const json = '{"partitions":[{"topic":"t","partition":0,"offset":0,"replicas":[1]}]}'
    expect(await runLine(tool, lineWith(flags, BOM + json))).toMatchObject({
      code: 0,
      out: expect.stringContaining('t-0'),
    })
  })

  it.each([
    ['deep nesting', '['.repeat(100_000) + ']'.repeat(100_000), 'Expected JSON object'],
    ['a syntax error', '{\n"version":1,}', 'line 2'],
  ])('reports %s', async (_name, text, message) => {
    const { code, out, err } = await runLine(tool, lineWith(flags, text))
    expect([code, out + err]).toEqual([1, expect.stringContaining(message)])
  })
})

it('delete-records names missing partitions and still handles the others', async () => {
  const wanted = [
    ['nope', 0],
    ['a b', 0],
    ['', 0],
    ['t', 9],
    ['t', 0],
  ]
  const partitions = wanted.map(([topic, partition]) => ({ topic, partition, offset: 0 }))
  const line = lineWith('--offset-json-file', JSON.stringify({ partitions }))
  expect((await runLine(deleteRecordsTool, line)).out.split('\n').slice(2, -1)).toEqual([
    expect.stringContaining('topic `nope` could not be found'),
    expect.stringContaining('invalid topic `a b`'),
    expect.stringContaining('invalid topic ``'),
    expect.stringContaining('topic `t` has 2 partitions'),
    'partition: t-0\tlow_watermark: 0',
  ])
})

it('configs says that it is waiting for an unknown broker', async () => {
  const config = 'default.api.timeout.ms=2000\nrequest.timeout.ms=2000\nretry.backoff.ms=1'
  const line = lineWith('--describe --all --broker 9 --command-config', config)
  expect((await runLine(configsTool, line)).err).toMatch(/^warning: .*broker 9 is not in the/)
})

describe('--reset-offsets --from-file', () => {
  const reset = (csv: string): Promise<ToolOutcome> =>
    runPlainLine(
      consumerGroupsTool,
      lineWith('--group g --reset-offsets --dry-run --export --from-file', csv),
    )

  it.each(['t,0,0\rt,1,0\r', 't,0,0\n  \n,,\nt,1,0', `${BOM}"t",0,0,\r\nt, 1, 0\r\n\r\n`])(
    'reads %j',
    async (csv) => {
      const { out, err } = await reset(csv)
      expect([out.trim().split('\n').sort(), err]).toEqual([['t,0,0', 't,1,0'], ''])
    },
  )

  it('reads a numeric topic name after the group', async () => {
    expect((await reset('g,7,0,0')).out.trim()).toBe('7,0,0')
  })

  it.each([
    ['t;0;0', /line 1: .* separate the fields with commas/],
    ['\nt,n/a,0', /line 2: expected topic,partition,offset, found "t,n\/a,0"/],
    ['t,1', /line 1: .* a missing number is read as 0/],
    ['t,9,0', /topic `t` has 2 partitions/],
  ])('explains %j, and exits with 0 as Kafka does', async (csv, message) => {
    const { code, out, err } = await reset(csv)
    expect([code, out + err]).toEqual([0, expect.stringMatching(message)])
  })
})

it.each(['utf8', 'utf16le'] as const)(
  'reads a %s client config with a byte order mark',
  (encoding) => {
    const file = fileWith(Buffer.from(`${BOM}client.id=é\r\n`, encoding))
    expect(readProperties(file)).toEqual({ 'client.id': 'é' })
  },
)
