// What a chaos run records about the requests of a client.
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { eventsOf } from '../../../scenarios/chaos/history/history.ts'
import { Recorder } from '../../../scenarios/chaos/history/recorder.ts'
import { RunClock } from '../../../scenarios/chaos/run-clock.ts'
import { findRiskySettings } from '../../../scenarios/chaos/verdict/risky-settings.ts'
import { Traffic } from '../../../scenarios/chaos/watch/traffic.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import { offsetCommitApi } from '../../../src/wire/messages/08-offset-commit.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { ask } from '../../support/client/raw-client.ts'

async function watch() {
  const clock = new RunClock(new NodeClock())
  const history = new Recorder(clock, [])
  const traffic = new Traffic(clock, history.events)
  const k = await startCluster({
    topics: { in: { partitions: 1 } },
    onEvent: (event) => traffic.onEvent(event),
  })
  onTestFinished(() => k.stop())
  traffic.watch(k, [], undefined)

  const fetch = (fetchOffset: number) => {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1000 }]
    return ask(k.broker(1), fetchApi, 12, { topics: [{ topic: 'in', partitions }] })
  }
  const sendHeader = async (apiKey: number, version: number) => {
    const socket = connect(k.broker(1).port, k.broker(1).host)
    socket.write(Buffer.of(0, 0, 0, 11, 0, apiKey, 0, version, 0, 0, 0, 1, 0, 0, 0))
    await Promise.race([once(socket, 'data'), once(socket, 'close')])
    socket.destroy()
  }
  return { k, clock, history, traffic, fetch, sendHeader }
}

it('names a client once, and allows it to negotiate ApiVersions', async () => {
  const { k, clock, traffic, sendHeader } = await watch()
  const software = { clientSoftwareName: 'lib', clientSoftwareVersion: '1.2' }
  await sendHeader(apiVersionsApi.key, 99)
  await ask(k.broker(1), apiVersionsApi, 3, software)
  await ask(k.broker(1), apiVersionsApi, 4, software)

  expect(traffic.use).toMatchObject({ clients: [{ name: 'lib', version: '1.2' }], unsupported: [] })
  expect(clock.signal.aborted).toBe(false)
})

it.each([false, true])('reports an unsupported version (after a fault: %s)', async (hadFault) => {
  const { k, clock, history, traffic, sendHeader } = await watch()
  if (hadFault) history.add({ kind: 'action', fault: 1, text: 'A fault' })
  await sendHeader(offsetCommitApi.key, 1)

  await expect.poll(() => traffic.use.unsupported).toEqual([{ api: 'OffsetCommit', version: 1 }])
  expect(findRiskySettings(history.events)).toEqual([expect.stringContaining('OffsetCommit v1')])
  expect(clock.signal.aborted).toBe(false)

  for (let attempt = 0; attempt < 2; attempt += 1) await sendHeader(offsetCommitApi.key, 1)
  await expect.poll(() => k.events({ kind: 'connection.refused' })).toHaveLength(3)
  expect(String(clock.signal.reason).includes('OffsetCommit v1')).toBe(!hadFault)
})

it('keeps one entry for a request loop, as it was at the timeout', async () => {
  const { history, fetch } = await watch()
  for (const offset of [0, 7, 7, 7]) await fetch(offset)
  history.add({ kind: 'timeout', quietMs: 1, silent: null, details: [] })
  await fetch(0)

  expect(eventsOf(history, 'last-request')).toMatchObject([
    { api: 'Fetch', topic: 'in', offset: 7, result: 'OFFSET_OUT_OF_RANGE', count: 3 },
  ])
})

it.each([
  [2, [{ offset: 2 }]],
  [0, []],
])('records a reset only to the latest offset (resuming at %i)', async (offset, resets) => {
  const { k, history, fetch } = await watch()
  await k.produce('in', ['a', 'b'])
  await fetch(7)
  const topics = [{ name: 'in', partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
  await ask(k.broker(1), listOffsetsApi, 5, { replicaId: -1, topics })
  await fetch(offset)

  expect(eventsOf(history, 'reset')).toMatchObject(resets)
})

it('ends a read with the run, even while the broker does not respond', async () => {
  const { k, clock } = await watch()
  const reason = new Error('the run has ended')
  const onStart = () =>
    void k
      .broker(1)
      .pause()
      .then(() => clock.abort(reason))

  await expect(k.readWith('in', {}, { onStart, signal: clock.signal })).rejects.toBe(reason)
  await k.broker(1).resume()
})
