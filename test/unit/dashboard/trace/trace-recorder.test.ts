// When the recorder takes a sample. Saving needs the built page; see test/fixture/trace.test.ts.
import { expect, it, onTestFinished, vi } from 'vitest'
import { TraceRecorder } from '../../../../dashboard/trace/trace-recorder.ts'
import { nextTurn } from '../../../../src/real/system-timers.ts'
import { history } from '../../../support/fixture/recorded-history.ts'
import { statusOf, tracedCluster } from './trace-inputs.ts'

const RESPONSE = { kind: 'response', id: 1, errors: [], outcome: 'answered' }

const request = (api: string, id = 1) => ({ kind: 'request', id, request: { api } })

/** Each further sample calls `status`. Samples and the periodic checks call `listFaults`. */
async function record(parts: object = {}, members = 0) {
  const run = history()
  const status = vi.fn(async () => statusOf(0, { groups: [{ members, offsets: [] }] }))
  const listFaults = vi.fn(() => [])
  const broker = { id: 1, isRunning: true, status }
  const down = { id: 2, status: () => Promise.reject(new Error('stopped')) }
  const components = {
    options: { isolation: 'inline' },
    fleet: { visibleNodes: [broker, down], brokers: [] },
    clock: { now: () => 0 },
    cuts: { all: [] },
    disks: { all: [] },
    faults: Object.defineProperty({}, 'all', { get: listFaults }),
    ...parts,
  }

  const recorder = new TraceRecorder('traces', tracedCluster(components, run))
  onTestFinished(() => recorder.stop())
  await nextTurn()
  status.mockClear()
  listFaults.mockClear()

  const report = (...notes: object[]) => run.traffic.onNotes?.(1, notes as never)
  const change = () => run.event('group.state-changed', {})
  return { recorder, run, broker, status, listFaults, report, change }
}

/** The periodic check of a new recorder follows those of all earlier ones. */
async function nextCheck(): Promise<void> {
  const { listFaults } = await record()
  await vi.waitUntil(() => listFaults.mock.calls.length > 0, { interval: 5, timeout: 30_000 })
}

it.each<[string, boolean, object[]]>([
  ['a commit', true, [request('OffsetCommit'), RESPONSE]],
  ['a fetch', false, [request('Fetch'), RESPONSE]],
  ['a fetch during a commit', false, [request('OffsetCommit', 2), request('Fetch'), RESPONSE]],
  ['an error', true, [{ ...RESPONSE, errors: ['NOT_COORDINATOR'] }]],
  ['a disconnect', true, [{ ...RESPONSE, outcome: 'closed' }]],
  ['a Produce response', true, [{ kind: 'progress', progress: { respondedMs: 1 } }]],
  ['a flush', false, [{ kind: 'progress', progress: { flushedMs: 1 } }]],
  ['another note', false, [{ kind: 'outage' }]],
])('samples at once after %s: %s', async (_, isSampled, notes) => {
  const { report, status } = await record()
  report(...notes)
  await nextTurn()

  expect(status.mock.calls.length > 0).toBe(isSampled)
})

it('samples after an event only if it changes the state, and combines those of a turn', async () => {
  const { run, change, status } = await record()
  run.event('connection.refused', {})
  await nextTurn()
  expect(status).not.toHaveBeenCalled()

  for (let count = 0; count < 10; count += 1) change()
  await nextTurn()
  // The periodic check may add one.
  expect(status.mock.calls.length).toBeOneOf([1, 2])
})

it('samples periodically only after an append or a change of the faults', async () => {
  const { broker, report, status } = await record()
  report({ kind: 'append' })
  await nextCheck()
  await nextCheck()
  expect(status).toHaveBeenCalledTimes(1)

  broker.isRunning = false
  await nextCheck()
  expect(status).toHaveBeenCalledTimes(2)
})

it('pauses after a burst of samples of a large cluster', async () => {
  const { change, status } = await record({}, 10_000_000)
  for (let count = 0; count < 20; count += 1) {
    change()
    await nextTurn()
  }
  await nextCheck()

  expect(status.mock.calls.length).toBeOneOf([16, 17])
})

it('takes no sample between a stop and a restart', async () => {
  const { recorder, change, status } = await record()
  change()
  recorder.stop()
  await nextTurn()
  expect(status).not.toHaveBeenCalled()

  change()
  recorder.restart()
  expect(status).toHaveBeenCalledTimes(1)
})

it('takes one final sample, and does not restart after it', async () => {
  const { recorder, status } = await record()
  await recorder.close()
  await recorder.close()
  recorder.restart()

  expect(status).toHaveBeenCalledTimes(1)
})

it.each([true, false])(
  "keeps the registry's schemas if an instance is running: %s",
  async (isRunning) => {
    const currentNode = vi.fn()
    const instances = [{ isRunning: false }, { isRunning }]
    const { recorder } = await record({
      registry: { instances, currentNode, components: { faults: {} } },
    })
    await recorder.close()

    expect(currentNode).toHaveBeenCalledTimes(Number(isRunning))
  },
)
