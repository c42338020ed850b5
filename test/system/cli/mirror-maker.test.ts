import { expect, it } from 'vitest'
import type { Properties } from '../../../fixture/launch/process/properties.ts'
import type { Cluster, StartClusterOptions } from '../../../fixture/index.ts'
import { collectValues, testCluster } from '../../support/fixture/fixture-clients.ts'
import { kafkette, type CliProcess } from '../../support/process/cli-process.ts'
import { wordsOf } from '../../support/process/command-words.ts'
import { connectionOf, propertiesFile, valuesUntil } from '../../support/process/mirror-files.ts'

interface Pair {
  readonly source: Cluster
  readonly target: Cluster
  readonly start: (line: string, consumer?: Properties, producer?: Properties) => CliProcess
}

const EARLIEST = { 'auto.offset.reset': 'earliest' }

async function startPair(options: StartClusterOptions = {}): Promise<Pair> {
  const topics = { orders: { partitions: 1 }, refunds: { partitions: 1 }, other: { partitions: 1 } }
  const [source, target] = await Promise.all([
    testCluster({ brokers: 1, topics, ...options }),
    testCluster({ brokers: 1, ...options }),
  ])
  const start: Pair['start'] = (line, consumer, producer) =>
    kafkette(
      'mirror-maker',
      '--consumer.config',
      propertiesFile({ ...connectionOf(source), 'group.id': 'app', ...consumer }),
      '--producer.config',
      propertiesFile({ ...connectionOf(target), ...producer }),
      ...wordsOf(line),
    )
  return { source, target, start }
}

it('starts at the end, keeps topic names, and resumes from the offsets of its group', async () => {
  const { source, target, start } = await startPair({
    security: { tls: true, users: { alice: 'hunter2' } },
  })
  await source.produce('orders', ['old'])
  await using first = start('--whitelist orders,refunds --num.streams 2')
  await first.text(/^ready/m)
  await source.produce('orders', ['1'])
  await valuesUntil(target, 'orders', '1')
  await first.stop()
  expect(await first.end()).toMatchObject({ code: 0, stderr: '' })
  expect((await source.admin.groups.offsets('app')).get('orders-0')?.offset).toBe(2)

  await source.produce('orders', ['2'])
  await source.produce('refunds', ['while stopped'])
  await using _second = start('--include orders|refunds')
  expect(await valuesUntil(target, 'orders', '2')).toEqual(['1', '2'])
  await valuesUntil(target, 'refunds', 'while stopped')
  expect((await target.admin.listTopics()).map(({ name }) => name)).toEqual(['orders', 'refunds'])
})

it('exits if a record cannot be sent, or skips it with --abort.on.send.failure false', async () => {
  const { source, target, start } = await startPair()
  await source.produce('orders', ['x'.repeat(5000), 'small'])
  const small = { 'max.request.size': '4000' }
  const { code, stderr } = await start('--include orders', EARLIEST, small).end()
  expect(code).toBe(1)
  expect(stderr).toContain('max.request.size')
  expect((await source.admin.groups.offsets('app')).size).toBe(0)
  await using skipping = start('--include orders --abort.on.send.failure false', EARLIEST, small)
  await skipping.text(/max\.request\.size/, 'stderr')
  expect(await valuesUntil(target, 'orders', 'small')).toEqual(['small'])
})

it('rejects a group that has members, and a message handler', async () => {
  const { source, start } = await startPair()
  await collectValues(source, 'orders')
  const [busy, handler] = await Promise.all([
    start('--include orders', EARLIEST).end(),
    start('--include orders --message.handler com.example.Handler').end(),
  ])
  expect([busy.code, handler.code]).toEqual([1, 1])
  expect(busy.stderr).toContain('Group "app" has active members on the source cluster')
  expect(handler.stderr).toContain('--message.handler is not supported')
})
