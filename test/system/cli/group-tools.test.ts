// Runs the group and transaction tools against a Kafkette cluster over real sockets.
// test/comparison/cli checks that their output matches Apache Kafka's tools.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { until } from '../../../src/real/until.ts'
import { consumerGroupsTool } from '../../../cli/commands/consumer-groups.ts'
import { shareGroupsTool } from '../../../cli/commands/share-groups.ts'
import { runTransactions } from '../../../cli/commands/transactions.ts'
import { createClient, type Client, type Consumer } from '../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { leaveTransactionOpen } from '../../support/client/hanging-transaction.ts'
import { runPlainLine, runWith, type ToolOutcome } from '../../support/process/tool-run.ts'

const RECORDS = 5
const WAIT_MS = 20_000
const LOST_PRODUCER = 4711
const directory = mkdtempSync(join(tmpdir(), 'kafkette-groups-'))
let cluster: Cluster
let client: Client

function groups(line: string): Promise<ToolOutcome> {
  const servers = `--bootstrap-server ${cluster.bootstrapServers}`
  return runPlainLine(consumerGroupsTool, `${servers} ${line}`)
}

function transactions(line: string): Promise<ToolOutcome> {
  return runWith(runTransactions, `--bootstrap-server ${cluster.bootstrapServers} ${line}`)
}

/** Splits a table into rows of cells, without its header. */
function cells({ out }: ToolOutcome): readonly (readonly string[])[] {
  const [, ...rows] = out.trim().split('\n')
  return rows.map((row) => row.trim().split(/\s+/))
}

async function readAll(consumer: Consumer, count: number): Promise<void> {
  let seen = 0
  while (seen < count) seen += (await consumer.poll(200)).length
  await consumer.commitSync()
}

beforeAll(async () => {
  const properties = { 'transaction.partition.verification.enable': 'false' }
  cluster = await startCluster({ brokers: 1, properties })
  const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
  client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
  await client.admin().createTopics([{ name: 'read', partitions: 2 }])
  const producer = client.producer()
  for (const partition of [0, 1]) {
    for (let at = 0; at < RECORDS; at += 1) {
      await producer.send({ topic: 'read', partition, key: null, value: `v${at}` })
    }
  }
})

afterAll(async () => {
  await client.close()
  await cluster.stop()
  rmSync(directory, { recursive: true, force: true })
})

describe('kafkette consumer-groups', () => {
  it('shows members and lag, and moves offsets when the members are gone', async () => {
    const consumer = client.consumer({
      'group.id': 'readers',
      'client.id': 'me',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
    })
    consumer.subscribe(['read'])
    await readAll(consumer, 2 * RECORDS)
    await client.producer().send({ topic: 'read', partition: 1, key: null, value: 'late' })
    expect((await groups('--list')).out).toBe('readers\n')
    const offsets = cells(await groups('--describe --group readers'))
    expect(offsets.map((row) => row.slice(0, 6))).toEqual([
      ['readers', 'read', '0', '5', '5', '0'],
      ['readers', 'read', '1', '5', '6', '1'],
    ])
    expect(offsets[0]!.at(-1)).toBe('me')
    const [member] = cells(await groups('--describe --group readers --members --verbose'))
    expect([member!.at(-5), member!.at(-3)]).toEqual(['2', 'read:0,1'])
    const [state] = cells(await groups('--describe --group readers --state'))
    expect(state!.slice(-3)).toEqual(['range', 'Stable', '1'])
    const reset = '--reset-offsets --group readers --all-topics --shift-by -2 --execute'
    expect((await groups(reset)).out).toMatch(/is inactive, but the current state is Stable\./)
    await consumer.close()
    const moved = new Map(cells(await groups(reset)).map((row) => [row[2], row[3]]))
    expect(moved).toEqual(
      new Map([
        ['0', '3'],
        ['1', '3'],
      ]),
    )
    const { out, err } = await groups('--describe --group readers')
    expect(out).toMatch(/read +1 +3 +6 +3 +- +- +-\n/)
    expect(err).toBe("\nConsumer group 'readers' has no active members.\n")
  })

  it('exports a plan and follows it', async () => {
    const scope = '--reset-offsets --group planned'
    const plan = await groups(`${scope} --topic read:1 --to-offset 4 --export --dry-run`)
    expect(plan.out).toBe('read,1,4\n\n')
    const path = join(directory, 'plan.csv')
    writeFileSync(path, plan.out)
    expect(readFileSync(path, 'utf8')).toBe(plan.out)
    await groups(`${scope} --from-file ${path} --execute`)
    expect(cells(await groups('--describe --group planned'))[0]!.slice(0, 4)).toEqual([
      'planned',
      'read',
      '1',
      '4',
    ])
    expect((await groups('--delete --group planned')).out).toBe(
      "Deletion of requested consumer groups ('planned') was successful.\n",
    )
    expect(await groups('--describe --group planned')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/GroupIdNotFoundException: Group planned not found\.\n$/),
    })
  })

  it('runs as a process, with help on request', async () => {
    const args = ['consumer-groups', '--bootstrap-server', cluster.bootstrapServers, '--list']
    expect(await kafkette(...args).end()).toMatchObject({ code: 0, stderr: '' })
    const typo = await kafkette(...args, '--stat').end()
    expect(typo).toMatchObject({
      code: 1,
      stderr: 'stat is not a recognized option\nDid you mean: --state?\n',
    })
    for (const tool of ['consumer-groups', 'console-producer', 'transactions']) {
      const help = await kafkette('help', tool).end()
      expect(help.stdout).toMatch(/--bootstrap-server/)
    }
  })
})

describe('kafkette share-groups', () => {
  function shares(line: string): Promise<ToolOutcome> {
    return runPlainLine(shareGroupsTool, `--bootstrap-server ${cluster.bootstrapServers} ${line}`)
  }

  it('sets, describes and deletes start offsets', async () => {
    const reset = '--reset-offsets --group sharers --topic read:0 --to-earliest --execute'
    expect(cells(await shares(reset))).toEqual([['sharers', 'read', '0', '0']])
    expect((await shares('--list')).out).toBe('sharers\n')
    const [offset] = cells(await shares('--describe --group sharers'))
    expect(offset!.slice(0, 4)).toEqual(['sharers', 'read', '0', '0'])
    const [state] = cells(await shares('--describe --group sharers --state'))
    expect(state!.slice(-2)).toEqual(['Empty', '0'])
    expect(cells(await shares('--delete-offsets --group sharers --topic read'))).toEqual([
      ['read', 'Successful'],
    ])
    expect((await shares('--delete --group sharers')).out).toBe(
      "Deletion of requested share groups ('sharers') was successful.\n",
    )
    expect((await shares('--list')).out).toBe('')
  })
})

describe('kafkette transactions', () => {
  it('shows transactions at their coordinator and in the partitions', async () => {
    const producer = client.producer({ 'transactional.id': 'transfer' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'read', partition: 0, key: null, value: 'open' })
    const [listed] = cells(await transactions('list'))
    expect([listed![0], listed![3]]).toEqual(['transfer', 'Ongoing'])
    const [described] = cells(await transactions('describe --transactional-id transfer'))
    expect(described!.at(-1)).toBe('read-0')
    const [known] = cells(
      await transactions('describe-producers --topic read --partition 0'),
    ).slice(-1)
    expect([known![0], known![5]]).toEqual([described![2], `${RECORDS}`])
    expect(
      cells(await transactions('find-hanging --topic read --max-transaction-timeout 0')),
    ).toEqual([])
    await transactions('forceTerminateTransaction --transactionalId transfer')
    await until({ what: 'the end of the transaction', timeoutMs: WAIT_MS }, async () => {
      const [row] = cells(await transactions('describe --transactional-id transfer'))
      return row![4] !== 'Ongoing' && !row![4]!.startsWith('Prepare')
    })
    await expect(producer.commitTransaction()).rejects.toThrow(/fences/)
  })

  it('finds a transaction that hangs and aborts it', async () => {
    await leaveTransactionOpen(client.admin(), { topic: 'read', partition: 1 }, LOST_PRODUCER)
    const search = 'find-hanging --topic read --max-transaction-timeout 0'
    const [hanging] = cells(await transactions(search))
    expect(hanging!.slice(0, 4)).toEqual(['read', '1', `${LOST_PRODUCER}`, '0'])
    const abort = `abort --topic read --partition 1 --start-offset ${hanging![5]}`
    expect(await transactions(abort)).toEqual({ code: 0, out: '', err: '' })
    expect(cells(await transactions(search))).toEqual([])
  })
})
