import {
  HISTORY_RULES,
  type CheckOutcome,
  type HistoryEvidence,
} from '../../../scenarios/simulator/checks/index.ts'
import {
  OperationHistory,
  type HistoryEntry,
} from '../../../scenarios/simulator/history/history.ts'
import type {
  CommitOperation,
  OwnershipOperation,
  PollOperation,
  SendOperation,
} from '../../../scenarios/simulator/history/operation.ts'
import type { Invariant } from '../../../scenarios/simulator/invariants.ts'
import type { Fault } from '../../../scenarios/simulator/plan/fault.ts'
import type { Plan, TopicPlan } from '../../../scenarios/simulator/plan/plan.ts'
import type {
  GroupPlan,
  ProducerPlan,
  ReaderPlan,
  WorkloadPlan,
} from '../../../scenarios/simulator/plan/workload-plan.ts'
import { HistoryIndex } from '../../../scenarios/simulator/checks/history-index.ts'
import { outcomeOf } from '../../../scenarios/simulator/checks/history-rule.ts'

export const TOPIC = 't-0'

/** A plan with defaults for everything that the test does not specify. */
export function planOf(
  parts: {
    readonly faults?: readonly Fault[]
    readonly workload?: readonly WorkloadPlan[]
    readonly topic?: Partial<TopicPlan>
  } = {},
): Plan {
  return {
    name: 'test',
    seed: 1,
    profile: 'data',
    cluster: {
      layout: 'separate',
      brokers: 3,
      controllers: 3,
      properties: {},
      network: { minUs: 1, maxUs: 1, tailPermille: 0, tailFactor: 1, cutPermille: 0 },
      disk: { fsyncMinUs: 1, fsyncMaxUs: 1, tailPermille: 0, tailFactor: 1 },
    },
    topics: [{ name: TOPIC, partitions: 2, replicationFactor: 3, configs: {}, ...parts.topic }],
    workload: parts.workload ?? [],
    faults: parts.faults ?? [],
    chaosMs: 1000,
    healLimitMs: 1000,
  }
}

export const GROUP: GroupPlan = {
  kind: 'group',
  name: 'g',
  groupId: 'group',
  topic: TOPIC,
  members: 2,
  assignor: 'range',
  commit: 'after-processing',
  commitEveryMs: 10,
  sessionTimeoutMs: 1000,
  isStatic: false,
  churnEveryMs: 0,
}

export const READER: ReaderPlan = {
  kind: 'reader',
  name: 'r',
  topic: TOPIC,
  partitions: [0],
  isolation: 'read_uncommitted',
  everyMs: 10,
}

export const PRODUCER: ProducerPlan = {
  kind: 'producer',
  name: 'p',
  topic: TOPIC,
  partitions: [0],
  acks: -1,
  idempotent: true,
  inFlight: 5,
  everyMs: 10,
  batchRecords: 1,
  valueBytes: 10,
  compression: 'none',
  keys: 0,
  requestTimeoutMs: 100,
}

type SendOptions = Partial<Omit<SendOperation, 'op' | 'value'>> & { readonly process?: string }
type PollOptions = Partial<Omit<PollOperation, 'op' | 'position' | 'records'>>
/** Offset, value, and a key when it has one. */
export type Row = readonly [offset: number, value: string, key?: string]

/** Builds a scripted history, one entry per millisecond. */
export class HistoryScript {
  #nowMs = 0
  readonly history = new OperationHistory(() => (this.#nowMs += 1))
  readonly #sends = new Map<
    number,
    { readonly process: string; readonly operation: SendOperation }
  >()

  idle(ms: number): this {
    this.#nowMs += ms
    return this
  }

  send(value: string, { process = 'p', ...more }: SendOptions = {}): number {
    const operation: SendOperation = {
      op: 'send',
      topic: TOPIC,
      partition: 0,
      value,
      key: null,
      acks: -1,
      idempotent: true,
      producerId: 7,
      producerEpoch: 0,
      ...more,
    }
    const index = this.history.invoke(process, operation)
    this.#sends.set(index, { process, operation })
    return index
  }

  ok(send: number, offset: number): this {
    return this.#end(send, 'ok', { offset })
  }

  fail(send: number, error = 'NOT_ENOUGH_REPLICAS'): this {
    return this.#end(send, 'fail', { error })
  }

  info(send: number, error = 'TIMEOUT'): this {
    return this.#end(send, 'info', { error })
  }

  /** Records a send that is acknowledged immediately. */
  acked(value: string, offset: number, options: SendOptions = {}): this {
    return this.ok(this.send(value, options), offset)
  }

  poll(process: string, position: number, rows: readonly Row[], options: PollOptions = {}): this {
    this.history.note(process, {
      ...pollOf(position, options),
      records: rows.map(([offset, value, key]) => ({ offset, value, key: key ?? null })),
    })
    return this
  }

  rejected(process: string, position: number, error: string, options: PollOptions = {}): this {
    const operation = pollOf(position, options)
    const index = this.history.invoke(process, operation)
    this.history.end(index, process, 'fail', { ...operation, error })
    return this
  }

  /** The final read of a partition. */
  final(rows: readonly Row[], partition = 0, more: PollOptions = {}): this {
    return this.poll('final', 0, rows, { partition, purpose: 'final', isFirst: true, ...more })
  }

  latest(process: string, offset: number, partition = 0): this {
    const operation = { op: 'list-offsets', topic: TOPIC, partition, which: 'latest' } as const
    const index = this.history.invoke(process, operation)
    this.history.end(index, process, 'ok', { ...operation, offset })
    return this
  }

  own(
    op: 'assigned' | 'revoked' | 'lost',
    member: string,
    generation: number,
    partitions: readonly number[],
    more: Partial<OwnershipOperation> = {},
  ): this {
    const operation = { op, group: 'group', member, generation, topic: TOPIC, partitions }
    this.history.note(member, { ...operation, ...more })
    return this
  }

  commit(
    member: string,
    generation: number,
    offset: number,
    kind: 'ok' | 'fail' | 'info' = 'ok',
    more: Partial<CommitOperation> = {},
  ): this {
    const operation: CommitOperation = {
      ...more,
      op: 'commit',
      group: 'group',
      member,
      generation,
      topic: TOPIC,
      partition: 0,
      offset,
    }
    const index = this.history.invoke(member, operation)
    this.history.end(index, member, kind, operation)
    return this
  }

  committed(process: string, offset: number, partition = 0): this {
    const operation = { op: 'committed', group: 'group', topic: TOPIC, partition } as const
    const index = this.history.invoke(process, operation)
    this.history.end(index, process, 'ok', { ...operation, offset })
    return this
  }

  line(op: 'line-committed' | 'line-sunk', task: string, sequence: number): this {
    this.history.note('connect', { op, task, sequence })
    return this
  }

  taskFailed(task: string, error: string): this {
    this.history.note('connect', { op: 'task-failed', task, error })
    return this
  }

  #end(send: number, kind: 'ok' | 'fail' | 'info', more: Partial<SendOperation>): this {
    const { process, operation } = this.#sends.get(send)!
    this.history.end(send, process, kind, { ...operation, ...more })
    return this
  }
}

function pollOf(position: number, options: PollOptions): PollOperation {
  return {
    op: 'poll',
    topic: TOPIC,
    partition: 0,
    position,
    isolation: 'read_uncommitted',
    isFirst: position === 0,
    purpose: 'reader',
    ...options,
  }
}

export interface Circumstances {
  readonly chaosAtMs?: number
  readonly plan?: Plan
  readonly isOverBudget?: boolean
  readonly isUnfinished?: boolean
}

export function evidenceOf(
  entries: readonly HistoryEntry[],
  { plan = planOf(), isOverBudget = false, isUnfinished = false, chaosAtMs }: Circumstances = {},
): HistoryEvidence {
  return {
    ...(chaosAtMs !== undefined && { chaosAtMs }),
    plan,
    entries,
    budget: { holdsDurability: !isOverBudget, isUnclean: false, holdsQuorum: true },
    isFinalReadComplete: !isUnfinished,
  }
}

export function outcome(
  invariant: Invariant,
  script: HistoryScript,
  circumstances: Circumstances = {},
): CheckOutcome {
  const rule = HISTORY_RULES.find((one) => one.invariant === invariant)!
  return outcomeOf(rule, new HistoryIndex(evidenceOf(script.history.entries, circumstances)))
}

/** The verdict and the number of evaluations, such as `valid 3`. */
export function verdict(...args: Parameters<typeof outcome>): string {
  const { verdict: result, evaluated } = outcome(...args)
  return result === 'valid' ? `${result} ${evaluated}` : result
}
