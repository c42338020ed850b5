import { expect, it } from 'vitest'
import type { TraceSample } from '../../../../dashboard/trace/traced-cluster.ts'
import { appendOf, findLogs } from '../../../../dashboard/trace/traced-logs.ts'
import { history, type ProduceStep } from '../../../support/fixture/recorded-history.ts'
import { observed, sampleAt, statusOf, tracedCluster, type StatusSketch } from './trace-inputs.ts'

const logsOf = (samples: TraceSample[], run = history()) =>
  findLogs(tracedCluster({}, run), observed(samples, 100))

it.each<[string, StatusSketch, object]>([
  ['the leader', { leader: 1 }, { broker: 1, end: 2 }],
  ['the longest replica if there is no leader', { leader: -1 }, { broker: 2, end: 3 }],
])('reads %s, according to the latest metadata', (_, sketch, log) => {
  const latest = statusOf(3, { ...sketch, metadataOffset: 1 })
  expect(logsOf([sampleAt(0, statusOf(2), latest)])).toMatchObject([log])
})

it.each([
  ['an empty log', statusOf(2, { logStartOffset: 2 })],
  ['the log of a deleted topic of the same name', statusOf(2, { topicId: 'old' })],
  ['a broker that never reported', null],
])('omits %s', (_, status) => {
  expect(logsOf([sampleAt(0, status)])).toEqual([])
})

it('adds the appends between the last status and the failure only if the broker is down', () => {
  const run = history().produce(['a', 'b']).wait(5000).produce(['too late'])
  const first = sampleAt(0, statusOf(1))

  expect(logsOf([first, sampleAt(2000, null)], run)).toMatchObject([{ end: 2 }])
  expect(logsOf([first, sampleAt(2000, statusOf(1))], run)).toMatchObject([{ end: 1 }])
})

it('dates an offset by its append, or else by the first sample that has it', () => {
  const run = history().produce(['a'], { positions: [] }).produce(['b'])
  const appendMs = run.traffic.produces.attempts()[1]!.request.arrivedMs
  const samples = [
    sampleAt(0, statusOf(1)),
    sampleAt(2000, statusOf(3)),
    sampleAt(3000, statusOf(3)),
  ]
  const { timeOf } = logsOf(samples, run)[0]!

  expect([0, 1, 2, 3].map(timeOf)).toEqual([-100, appendMs - 100, 1900, 2900])
})

it.each<[string, ProduceStep, object[]]>([
  ['an appended batch', {}, [{ start: 1, end: 2 }]],
  ['a rejected batch', { error: 'MESSAGE_TOO_LARGE' }, []],
  ['a deduplicated batch', { sequence: 0 }, []],
  ['a batch that reached no leader', { positions: [] }, []],
  ['a batch without a result', { appended: [] }, []],
])('finds the offsets that %s added', (_, step, offsets) => {
  const { traffic } = history().produce(['a'], { sequence: 0 }).produce(['a'], step)
  expect(appendOf(traffic.produces.attempts()[1]!)).toMatchObject(offsets)
})
