import { expect, it } from 'vitest'
import {
  Serdes,
  StreamsBuilder,
  Topology,
  TopologyTestDriver,
} from '../../../../../platform/streams/index.ts'

/** Copies `in` to `out` through a topic that the topology both writes and reads. */
function copier() {
  const topology = new Topology()
    .addSource('first', 'in')
    .addSink('to-middle', 'middle', 'first')
    .addSource('second', 'middle')
    .addSink('to-out', 'out', 'second')
  return new TopologyTestDriver(topology, { initialWallClockMs: 500 })
}

it('feeds its own output back, with timestamps and headers', () => {
  const driver = copier()
  const input = driver.createInputTopic('in')
  const output = driver.createOutputTopic('out')
  input.pipeRecordList([{ value: 'a', headers: [{ key: 'h', value: 'v' }] }])
  input.advanceTime(20)
  input.pipeInput('k', null)
  expect(output.getQueueSize()).toBe(2)
  expect(output.readRecord()).toEqual({
    key: null,
    value: 'a',
    timestampMs: 500,
    headers: [{ key: 'h', value: Buffer.from('v') }],
  })
  expect(output.readRecord()).toMatchObject({ key: 'k', value: null, timestampMs: 520 })
  expect(output.isEmpty()).toBe(true)
  expect(() => output.readValue()).toThrow('Topic "out" has no unread records')
})

it('captures a buffer that the test reuses', () => {
  const bytes = Serdes.bytes()
  const builder = new StreamsBuilder()
  builder.stream('in', { valueSerde: bytes }).to('out', { valueSerde: bytes })
  const driver = new TopologyTestDriver(builder.build())
  const value = Buffer.from('a')

  driver
    .createInputTopic('in', { valueSerde: bytes })
    .pipeRecord({ value, headers: [{ key: 'h', value }] })
  value.write('b')

  expect(driver.createOutputTopic('out').readRecord()).toMatchObject({
    value: 'a',
    headers: [{ value: Buffer.from('a') }],
  })
})

it('maps equal keys to their last value, even if the keys are objects', () => {
  const driver = copier()
  const keySerde = Serdes.json<{ id: number }>()
  driver.createInputTopic('in', { keySerde }).pipeKeyValueList([
    [{ id: 1 }, 'a'],
    [{ id: 1 }, 'b'],
  ])
  const latest = driver.createOutputTopic('out', { keySerde }).readKeyValuesToMap()
  expect([...latest]).toEqual([[{ id: 1 }, 'b']])
})

it('rejects unknown topics, stores and options', () => {
  const driver = copier()
  expect(() => driver.createInputTopic('inn')).toThrow('(did you mean "in"?)')
  expect(() => driver.createOutputTopic('outs')).toThrow('(did you mean "out"?)')
  expect(() => driver.getKeyValueStore('counts')).toThrow('uses a store named "counts"')
  expect(() => driver.advanceWallClockTime(-1)).toThrow('"durationMs" must be an integer')
  expect(() => driver.createInputTopic('in').pipeRecord({ timestamp: 1 } as never)).toThrow(
    'did you mean "timestampMs"',
  )
})

it('keeps the serde of merged streams that each called Serdes.json()', () => {
  const builder = new StreamsBuilder()
  const read = (topic: string) => builder.stream(topic, { valueSerde: Serdes.json() })
  read('a').merge(read('b')).to('out')
  const driver = new TopologyTestDriver(builder.build())
  driver.createInputTopic('b').pipeValueList(['"text"', '{"n":1}'])
  expect(driver.createOutputTopic('out').readValuesToList()).toEqual(['"text"', '{"n":1}'])
})
