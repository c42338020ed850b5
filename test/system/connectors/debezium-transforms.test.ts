import { readFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { optionalSchema, Struct, structSchema } from '../../../connect/plugin-api.ts'
import { startCluster } from '../../../fixture/index.ts'
import { withSchema } from '../../support/fixture/connector-runs.ts'

const TEXT = optionalSchema('STRING')
const ROW = structSchema(
  { id: TEXT, aggregatetype: TEXT, aggregateid: TEXT, payload: TEXT },
  { optional: true },
)
const ENVELOPE = structSchema(
  { after: ROW, op: TEXT, ts_ms: optionalSchema('INT64') },
  { name: 'outbox.Envelope' },
)

it('runs a Debezium transform on a worker, which logs its warnings and tolerates its errors', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-outbox-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'events.txt')
  const events = [
    ['c', 'order', '{"total":1}'],
    ['u', 'order', '{"total":2}'],
    ['c', null, '{"total":3}'],
    ['c', 'order', '{"total":4}'],
  ].map(([op = null, aggregatetype = null, payload = null]) => {
    const after = new Struct(ROW, { aggregatetype, payload })
    return { value: withSchema(ENVELOPE, new Struct(ENVELOPE, { op, after })) }
  })
  await using k = await startCluster({ connect: {}, topics: { outbox: {}, rejected: {} } })
  const log: string[] = []
  k.connect.follow(({ kind, fields }) => log.push(`${kind}: ${JSON.stringify(fields)}`))
  await k.produce('outbox', events)

  await k.connect.run({
    name: 'outbox',
    'connector.class': 'FileStreamSink',
    topics: 'outbox',
    file,
    transforms: 'route',
    'transforms.route.type': 'io.debezium.transforms.outbox.EventRouter',
    'transforms.route.table.expand.json.payload': true,
    'transforms.route.table.field.event.type': 'kind',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'rejected',
    'errors.deadletterqueue.topic.replication.factor': 1,
  })

  await expect
    .poll(() => readFileSync(file, 'utf8').trim().split(/\r?\n/))
    .toEqual(['Struct{total=1}', 'Struct{total=4}'])
  const [rejected] = await k.read('rejected', { count: 1 })
  expect(rejected?.bytes).toEqual(events[2]?.value)
  expect(log.filter((line) => /^(?:setting\.|warning)/.test(line))).toEqual([
    expect.stringMatching(/^setting\.ignored: .*route.*table\.field\.event\.type has no effect/),
    expect.stringMatching(/^warning: .*route.*the update was skipped/),
  ])
})
