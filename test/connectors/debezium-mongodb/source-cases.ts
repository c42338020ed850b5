import type { Timestamp } from 'mongodb'
import { expect, test } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { createConnector, waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import { localize, samplesOf } from '../support/samples.ts'
import { Capture, type Setup } from './capture.ts'
import { collectionOf, CONNECTOR, settingsFor } from './database.ts'

const COUNT = 800
const SMALL_QUEUE = { 'max.batch.size': 10, 'max.queue.size': 20 }

function range(op: string, first: number, last: number): string[] {
  return Array.from({ length: last - first + 1 }, (_, index) => `${op} ${first + index}`)
}

export function testSource(setup: () => Setup): void {
  test.concurrent('runs the samples, except the one whose snapshot.mode Debezium rejects', async () => {
    const { k, server } = setup()
    const login = { 'mongodb.user': USER, 'mongodb.password': PASSWORD }
    const [plain, avro, rejected] = samplesOf(CONNECTOR).map((sample) => ({
      ...localize(sample, k, server.port),
      ...login,
    }))
    const collections = [
      collectionOf(setup(), 'birch', 'cedar'),
      collectionOf(setup(), 'cedar', 'elm'),
    ]
    const read = async (name: string, topic: string, count: number) => {
      const isRead = async () => (await k.read(topic).catch(() => [])).length >= count
      await waitWhileRunning(k, name, isRead)
    }
    for (const each of collections) await each.insertOne({ _id: 1, item: 'book' })

    await createConnector(k, 'case-07', plain!)
    await createConnector(k, 'case-17', avro!)
    await expect(createConnector(k, 'case-53', rejected!)).rejects.toThrow('Invalid value never')
    await Promise.all([
      read('case-07', 'alder.birch.cedar', 1),
      read('case-17', 'birch.cedar.elm', 1),
    ])
    for (const each of collections) await each.deleteOne({ _id: 1 })
    await Promise.all([
      read('case-07', 'alder.birch.cedar', 3),
      read('case-17', 'birch.cedar.elm', 2),
    ])

    const [first] = await k.read('alder.birch.cedar')
    expect(JSON.parse(first!.value!)).toMatchObject({ after: '{"_id": 1,"item": "book"}' })
    const [, deleted] = await k.read('birch.cedar.elm')
    // Debezium ignores the sample's delete.handling.mode=rewrite.
    expect(deleted!.value).toBeNull()
    const response = await fetch(
      `${k.registry.url}/subjects/birch.cedar.elm-value/versions/1/schema`,
    )
    const { fields } = (await response.json()) as { fields: { name: string }[] }
    const names = ['_id', 'item', '__op', '__source_ts_ms', '__collection']
    expect(fields.map(({ name }) => name)).toEqual(names)
    for (const name of ['case-07', 'case-17']) await k.connect.remove(name)
  })

  test.concurrent('an offset that the server rejects fails the task, or causes a snapshot', async () => {
    await using capture = new Capture(setup(), 'lost')
    await capture.insert(1)
    await capture.start()
    await capture.changesUntil('r 1')
    await capture.stop()
    await capture.insert(2)

    // An incomplete token, in the hexadecimal form of older releases.
    await capture.resume({ sec: 1, ord: 1, resume_token: '823B9ACA00000000012B042C0100296E1404' })

    expect(await capture.failure()).toContain('snapshot.mode=when_needed')
    await capture.stop()
    await capture.start({ 'snapshot.mode': 'when_needed' })
    await capture.resume()
    expect(await capture.changesUntil('r 2')).toEqual(['r 1', 'r 1', 'r 2'])
  })

  test.concurrent('always repeats the snapshot, and initial_only does not stream', async () => {
    await using capture = new Capture(setup(), 'modes')
    await capture.insert(1)
    await capture.start({ 'snapshot.mode': 'initial_only' })
    await capture.offset()
    await capture.insert(2)
    await capture.stop()

    await capture.start({ 'snapshot.mode': 'always' })
    await capture.resume()

    expect(await capture.changesUntil('r 2')).toEqual(['r 1', 'r 1', 'r 2'])
  })

  test.concurrent('starts at capture.start.op.time, and heartbeats advance the offset', async () => {
    await using capture = new Capture(setup(), 'time')
    await capture.insert(1)
    const reply = await setup().client.db('admin').command({ ping: 1 })
    const time = (reply['operationTime'] as Timestamp).toBigInt() + 1n
    await capture.insert(2)

    await capture.start({
      'snapshot.mode': 'no_data',
      'capture.start.op.time': String(time),
      'heartbeat.interval.ms': 100,
    })

    expect(await capture.changesUntil('c 2')).toEqual(['c 2'])
    const { resume_token } = await capture.offset()
    await collectionOf(setup(), 'elsewhere', 'c').insertOne({ _id: 1 })
    const idle = await capture.offset((offset) => offset['resume_token'] !== resume_token)
    expect(Object.keys(idle).toSorted()).toEqual(['ord', 'resume_token', 'sec'])
  })

  test.concurrent.for([
    ['split', ['u 1', 'c 2']],
    ['skip', ['c 2']],
  ] as const)('cursor.oversize.handling.mode=%s', async ([mode, expected]) => {
    await using capture = new Capture(setup(), mode)
    await capture.collection.insertOne({ _id: 1 })
    await capture.start({
      'cursor.oversize.handling.mode': mode,
      'cursor.oversize.skip.threshold': 1000,
      'field.exclude.list': '*.*.large',
    })
    await capture.whenStreaming()

    // The event has the text twice, in the document and in the description of the update.
    await capture.collection.updateOne({ _id: 1 }, { $set: { large: 'x'.repeat(9_000_000) } })
    await capture.insert(2)

    expect(await capture.changesUntil('c 2')).toEqual(['r 1', ...expected])
  })

  test.concurrent('fails when capture.target is dropped', async () => {
    await using capture = new Capture(setup(), 'dropped')
    await capture.insert(1)
    await capture.start({ 'capture.scope': 'collection', 'capture.target': 'dropped.c' })
    await capture.whenStreaming()

    await capture.collection.drop()

    expect(await capture.failure()).toContain('capture.target=dropped.c was dropped')
  })

  test.concurrent('fails on a wrong password without printing it', async () => {
    await using capture = new Capture(setup(), 'login')
    const uri = settingsFor(setup(), 'login')['mongodb.connection.string']

    await capture.start({ 'mongodb.connection.string': uri.replace(PASSWORD, 'canary') })

    expect(await capture.failure()).toContain('Authentication failed')
    expect(await capture.failure()).not.toContain('canary')
  })
}

/** These kill the worker and the server, so no other case may be running. */
export function testCrashes(setup: () => Setup): void {
  /** Keeps a connector busy for at least 20 seconds, so that a kill interrupts it. */
  const slowDown = () => setup().k.fault({ api: 'Produce', delayMs: 250, times: Infinity })

  test('killing the worker during the snapshot and the stream loses nothing', async () => {
    const { k } = setup()
    await using capture = new Capture(setup(), 'worker')
    await capture.insert(1, COUNT)
    const slowSnapshot = slowDown()
    await capture.start(SMALL_QUEUE)
    await capture.offset((offset) => offset['initsync'] === true)

    await k.connect.worker(1).kill()
    slowSnapshot.remove()
    expect(await capture.changesUntil('r 1')).not.toContain(`r ${COUNT}`)
    await capture.collection.deleteOne({ _id: 1 })
    await k.connect.worker(1).start()
    const before = await capture.changesUntil('- 1')
    expect(before.slice(-COUNT - 1)).toEqual([...range('r', 2, COUNT), 'd 1', '- 1'])

    const slowStream = slowDown()
    await capture.collection.deleteMany()
    await capture.changesUntil('d 2')
    await k.connect.worker(1).kill()
    slowStream.remove()
    expect(await capture.changesUntil('d 2')).not.toContain(`- ${COUNT}`)
    await k.connect.worker(1).start()

    // The worker has exactly-once support, so nothing is repeated either.
    const deletes = range('d', 2, COUNT).flatMap((change) => [change, change.replace('d', '-')])
    await capture.insert(0)
    const after = (await capture.changesUntil('c 0')).slice(before.length, -1)
    expect(after.toSorted()).toEqual(deletes.toSorted())
  })

  test('killing the server during the snapshot and the stream loses nothing', async () => {
    await using streaming = new Capture(setup(), 'streaming')
    await using reading = new Capture(setup(), 'reading')
    await reading.insert(1, COUNT)
    await streaming.start(SMALL_QUEUE)
    await streaming.whenStreaming()
    const slow = slowDown()
    await reading.start({ ...SMALL_QUEUE, 'snapshot.fetch.size': 10 })
    await reading.changesUntil('r 1')
    await streaming.insert(1, COUNT)
    await streaming.changesUntil('c 1')

    await setup().server.kill()
    slow.remove()
    await setup().server.restart()
    await streaming.insert(COUNT + 1)
    await reading.collection.deleteOne({ _id: 1 })

    expect(await streaming.changesUntil(`c ${COUNT + 1}`)).toEqual(range('c', 1, COUNT + 1))
    const changes = await reading.changesUntil('- 1')
    expect(new Set(changes)).toEqual(new Set([...range('r', 1, COUNT), 'd 1', '- 1']))
    expect(changes.filter((change) => change === 'r 2').length).toBeGreaterThan(1)
  })
}
