// Builds histories of a relay from "in" to "out". A record's ID is its input offset.
import type { EvidenceEntry } from '../../../../scenarios/chaos/history/evidence.ts'
import {
  eventsOf,
  NO_CONTENTS,
  type Contents,
  type History,
} from '../../../../scenarios/chaos/history/history.ts'
import type { Item } from '../../../../scenarios/chaos/record-id.ts'
import type { SinkExpectation } from '../../../../scenarios/chaos/scenario.ts'
import type { Rules, Run } from '../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../scenarios/chaos/verdict/target.ts'
import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'

export const IN = { topic: 'in', partition: 0 }
export const OUT = { topic: 'out', partition: 0 }
const DONE = { error: 'NONE', isDelivered: true, isTransactional: false }
export const PENDING = { error: null, isDelivered: false }
export const NOT_LEADER = { error: 'NOT_LEADER_OR_FOLLOWER' }
export const RELAY = new OutputTarget({ output: 'out', guarantee: 'ordered' })

export const sinkOf = (sink: SinkExpectation['sink']) =>
  new OutputTarget({ sink, guarantee: 'at-least-once' })
export const range = (length: number) => Array.from({ length }, (_, index) => index)
export const item = (place: typeof IN, offset: number, key: number, value = 0): Item => ({
  ...place,
  offset,
  keyBytes: Buffer.from(`${key}`),
  bytes: Buffer.from(`${value}`),
  headers: {},
})
export const fetch = (from: number, to: number, more = {}) => ({
  kind: 'fetch',
  ...IN,
  from,
  to,
  isReadCommitted: true,
  ...more,
})
export const commit = (offset: number) => ({ kind: 'commit', ...IN, ...DONE, group: 'g', offset })
export const send = (ids: number | number[], more = {}) => ({
  kind: 'produce',
  ...OUT,
  ...DONE,
  broker: 1,
  acks: -1,
  producerId: -1,
  records: [ids].flat().map((id) => item(OUT, 0, id)),
  ...more,
})
export const relay = (id: number) => [fetch(id, id), send(id), commit(id + 1)]
export const exit = (crash?: object) => ({
  kind: 'process',
  name: 'instance 1',
  change: 'exited',
  crash,
})
export const restart = (fault: number | null, ...during: object[]) => [
  { kind: 'action', fault, text: `Stop ${fault}` },
  { ...exit(), change: fault === null ? 'stopping' : 'killed' },
  ...during,
  exit(),
  { kind: 'action', fault, text: `Start ${fault}`, isUndo: true },
]

export function reading(committed: number, end = committed, more = {}) {
  const members = [{ memberId: 'm-1', clientId: 'm', partitions: [IN] }]
  const offsets = new Map([[topicPartitionKey('in', 0), committed]])
  const group = { groupId: 'g', protocolType: 'consumer', state: 'Stable', topics: ['in'] }
  return {
    kind: 'reading',
    groups: [{ ...group, members, offsets, ...more }],
    tails: [],
    ends: new Map([[0, end]]),
    reached: new Map([['0 0 out', committed - 1]]),
  }
}

/** The events are 10 ms apart. The outputs and the faults follow from them. */
export function historyOf(inputs: number, steps: object[], more: Partial<Contents> = {}): History {
  const events = steps
    .flat()
    .map((step, index) => ({ ...step, atMs: index * 10 })) as EvidenceEntry[]
  const outputs: Item[] = []
  for (const entry of eventsOf({ events }, 'produce')) {
    entry.baseOffset = entry.error === 'NONE' ? outputs.length : -1
    if (entry.error !== null) entry.respondedMs = entry.atMs
    for (const record of entry.error === 'NONE' ? entry.records : [])
      outputs.push({ ...record, ...OUT, offset: outputs.length })
  }

  const actions = eventsOf({ events }, 'action').filter(({ fault }) => fault !== null)
  const faults = [...Map.groupBy(actions, ({ fault }) => fault!)].map(
    ([number, own]) =>
      ({
        number,
        step: number,
        fault: { fault: 'kill', target: 'app' },
        description: 'Kill the application',
        actsOnApp: true,
        outcome: {
          state: 'fired',
          firedMs: own[0]!.atMs,
          endedMs: own.at(-1)!.atMs,
          broker: null,
          witness: null,
        },
      }) as const,
  )
  const contents = { inputs: range(inputs).map((id) => item(IN, id, id)), outputs: [outputs] }
  return { events, faults, contents: { ...NO_CONTENTS, ...contents, ...more } }
}

export function rulesOf(target: OutputTarget): Rules {
  return {
    targets: [target],
    input: 'unlimited',
    app: 'command',
    hasRequests: true,
    hasUndecodable: false,
    allowUntested: [],
    ignoreTopics: [],
  }
}

export function runOf(history = historyOf(0, []), more: Partial<Run> = {}): Run {
  return { ...history, ...rulesOf(RELAY), ...more }
}
