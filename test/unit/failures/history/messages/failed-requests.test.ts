import { expect, it } from 'vitest'
import { FailedRequests } from '../../../../../failures/history/messages/failed-requests.ts'
import type { ObservedMessage } from '../../../../../failures/history/messages/message.ts'
import { EMPTY_FRAME } from '../../../../../dashboard/model/frame-patch.ts'
import type { Frame } from '../../../../../dashboard/model/frame.ts'
import { withRequestStalls } from '../../../../../dashboard/frames/frame-stalls.ts'

const ERROR = 'KAFKA_STORAGE_ERROR'
const PARTITION = { id: 't-0', topic: 't', partition: 0, leader: 1, leaderEpoch: 0 }
const FRAME: Frame = {
  ...EMPTY_FRAME,
  partitions: [{ ...PARTITION, isr: [1], minInsyncReplicas: 1, replicas: [] }],
  clients: ['app', 'other'].map((id) => ({ id, process: 'running', produces: [], consumes: [] })),
}

type Step = (requests: FailedRequests, atMs: number) => void

function messageOf(name: string, fields: Partial<ObservedMessage['summary']>): ObservedMessage {
  const records = [{ offset: -1, key: null, value: 'v' }]
  const partitions = [{ id: 't-0', records, count: 1, error: fields.error }]
  const summary: ObservedMessage['summary'] = { kind: 'produce', partitions, ...fields }
  return { header: { api: { name } }, summary } as ObservedMessage
}

function send(isPending: boolean, acks = -1): Step {
  return (requests, atMs) =>
    requests.onRequest(
      messageOf('Produce', { acks }),
      { client: 'app', broker: 1, atMs },
      () => isPending,
    )
}

function exchange(
  api: string,
  response: Partial<ObservedMessage['summary']> = {},
  client = 'app',
): Step {
  return (requests, atMs) => {
    requests.onRequest(messageOf(api, {}), { client, broker: 1, atMs })
    requests.onResponse(messageOf(api, response), { client, broker: 1, atMs })
  }
}

const thrice = (step: Step): Step[] => [step, step, step]
const SILENCE = thrice(() => undefined)
const SUCCESS = exchange('Produce')
const REJECTION = exchange('Produce', { error: ERROR })
const FETCH_ERRORS = thrice(exchange('Fetch', { error: ERROR }))
const NO_LEADER = thrice(exchange('Metadata', { leaderless: ['t-0'] }))

/** Each step takes one second. */
function stallAfter(steps: readonly Step[]): string | undefined {
  const requests = new FailedRequests()
  for (const [index, step] of steps.entries()) step(requests, index * 1000)

  return withRequestStalls(FRAME, requests.list(steps.length * 1000)).partitions[0]!.stall
}

it.for<[string, Step[], string]>([
  ['rejected writes', [SUCCESS, ...thrice(REJECTION)], `Produce requests from app get ${ERROR}`],
  ['rejected reads', [...FETCH_ERRORS, SUCCESS], `Fetch requests from app get ${ERROR}`],
  ['a pending request', [send(true), ...SILENCE], 'get no response'],
  ['repeated disconnects', thrice(send(false)), 'get no response'],
  ['metadata without a leader', [SUCCESS, ...NO_LEADER], 'get LEADER_NOT_AVAILABLE'],
])('explains %s', ([, steps, expected]) => {
  expect(stallAfter(steps)).toContain(expected)
})

it.for<[string, Step[]]>([
  ['occasional errors', [REJECTION, REJECTION, SUCCESS, REJECTION, REJECTION]],
  ['errors that are far apart', [REJECTION, ...SILENCE, REJECTION, ...SILENCE, REJECTION]],
  ['a client that has given up', [...thrice(REJECTION), ...SILENCE]],
  ['a closed connection', [send(false), ...SILENCE]],
  ['acks=0', thrice(send(true, 0))],
  ['one of two producers', [exchange('Produce', {}, 'other'), ...thrice(REJECTION)]],
  ['an empty Fetch response', [...FETCH_ERRORS, exchange('Fetch', { partitions: [] })]],
  ['the metadata of a client that does not produce', NO_LEADER],
  ['metadata that has a leader again', [SUCCESS, ...NO_LEADER, exchange('Metadata')]],
])('reports no stall for %s', ([, steps]) => {
  expect(stallAfter(steps)).toBeUndefined()
})
