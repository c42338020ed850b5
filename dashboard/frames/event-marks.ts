import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { KafketteEvent } from '../../src/ports/events.ts'
import { nodeIdOf } from './describe-event.ts'
import { shorten } from '../../src/base/shorten.ts'
import type { GroupState, LogCell, LogTail, FramePartition, ReplicaState } from '../model/frame.ts'

const ELECTION_SHOWN_MS = 15_000
const TRUNCATION_SHOWN_MS = 30_000
const REBALANCE_STEPS = 12
/** The limit for each kind of mark. The least recently changed ones are dropped. */
const MAX_MARKS = 5000

interface Mark<Value> {
  readonly atMs: number
  readonly value: Value
}

/** Remembers the changes that frames would miss, because they happen between two samples. */
export class EventMarks {
  readonly #elections = new Map<string, Mark<FramePartition['election']>>()
  readonly #truncations = new Map<string, Mark<ReplicaState['truncation']>>()
  /** The last known records of each replica. */
  readonly #tails = new Map<string, readonly LogCell[]>()
  readonly #rebalances = new Map<string, GroupState['rebalances']>()

  onEvent({ kind, fields, node }: KafketteEvent, atMs: number): void {
    if (kind === 'controller.leader-elected') {
      const { topic, partition, leader, isUnclean } = fields
      const value = leader < 0 ? undefined : { leader, isUnclean }
      store(this.#elections, topicPartitionKey(topic, partition), { atMs, value })
    } else if (kind === 'replica.truncated' && fields.to < fields.from) {
      const { topic, partition, from, to } = fields
      const key = `${topicPartitionKey(topic, partition)} ${nodeIdOf(node)}`
      const cells = this.#tails.get(key) ?? []
      const removed = cells.filter(({ offset }) => offset >= to && offset < from)
      const records = removed.length > 0 ? removed : undefined
      store(this.#truncations, key, { atMs, value: { from, to, records } })
      store(
        this.#tails,
        key,
        cells.filter(({ offset }) => offset < to),
      )
    } else if (kind === 'controller.topic-deleted') {
      this.#forgetTopic(fields.topic)
    } else if (kind === 'group.rebalance-started') {
      this.#addStep(fields.group, atMs, `Rebalance started: ${fields.reason}`)
    } else if (kind === 'group.member-expired') {
      this.#addStep(fields.group, atMs, `Member ${fields.member} timed out`)
    } else if (kind === 'group.state-changed') {
      const { group, state, generation, members } = fields
      if (state === 'Dead') this.#rebalances.delete(group)
      else if (state !== 'PreparingRebalance')
        this.#addStep(group, atMs, `${state}, generation ${generation}, members: ${members}`)
    }
  }

  noteTail(partition: string, broker: number, { cells }: LogTail): void {
    const key = `${partition} ${broker}`
    if (this.#tails.get(key) !== cells) store(this.#tails, key, cells)
  }

  election(partition: string, nowMs: number): FramePartition['election'] {
    return current(this.#elections.get(partition), nowMs - ELECTION_SHOWN_MS)
  }

  truncation(partition: string, broker: number, nowMs: number): ReplicaState['truncation'] {
    if (this.#truncations.size === 0) return undefined
    return current(this.#truncations.get(`${partition} ${broker}`), nowMs - TRUNCATION_SHOWN_MS)
  }

  rebalances(group: string): GroupState['rebalances'] {
    return this.#rebalances.get(group) ?? []
  }

  #addStep(group: string, atMs: number, text: string): void {
    const steps = [...this.rebalances(group), { atMs: Math.round(atMs), text: shorten(text) }]
    store(this.#rebalances, group, steps.slice(-REBALANCE_STEPS))
  }

  /** A new topic with the same name must not show the marks of this one. */
  #forgetTopic(topic: string): void {
    for (const marks of [this.#elections, this.#truncations, this.#tails]) {
      for (const key of marks.keys()) {
        if (key.lastIndexOf('-') === topic.length && key.startsWith(topic)) marks.delete(key)
      }
    }
  }
}

function current<Value>(mark: Mark<Value> | undefined, sinceMs: number): Value | undefined {
  return mark !== undefined && mark.atMs >= sinceMs ? mark.value : undefined
}

function store<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > MAX_MARKS) map.delete(map.keys().next().value ?? '')
}
