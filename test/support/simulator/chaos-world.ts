import {
  OperationHistory,
  type HistoryEntry,
} from '../../../scenarios/simulator/history/history.ts'
import type {
  Operation,
  PollOperation,
  SendOperation,
} from '../../../scenarios/simulator/history/operation.ts'
import type { Actor } from '../../../scenarios/simulator/run/backend.ts'
import type { WorkloadContext } from '../../../scenarios/simulator/workload/workload-actor.ts'
import { SimClient } from '../sim/sim-client.ts'
import { SimCluster } from '../sim/sim-cluster.ts'
import { ClientProgress } from '../../../scenarios/simulator/run/client-progress.ts'
import { type WorkloadPlan } from '../../../scenarios/simulator/plan/workload-plan.ts'

type OperationOf<Op extends Operation['op'], Each = Operation> = Each extends Operation
  ? Op extends Each['op']
    ? Each
    : never
  : never

/** Real brokers in a simulated world, with a history and one node per actor. */
export class ChaosWorld {
  readonly cluster: SimCluster
  readonly history: OperationHistory
  readonly context: WorkloadContext
  readonly admin: SimClient

  constructor(
    options: {
      readonly seed?: number
      readonly brokers?: number
      readonly properties?: Readonly<Record<string, string>>
    } = {},
  ) {
    const { seed = 1, brokers = 3, properties = {} } = options
    this.cluster = new SimCluster({ seed, brokers, properties })
    const { world } = this.cluster
    this.history = new OperationHistory(() => world.scheduler.nowMs)
    this.context = {
      history: this.history,
      bootstrap: this.cluster.bootstrap(),
      random: world.random('workload'),
    }
    this.admin = new SimClient(world.node('admin').ports, this.cluster.bootstrap())
    if (!this.cluster.waitReady()) throw new Error('the cluster did not become ready')
  }

  createTopic(name: string, partitions: number): void {
    let isDone = false
    this.admin.createTopic(name, partitions, () => this.admin.refresh(() => (isDone = true)))
    const { world } = this.cluster
    if (!world.runUntil(() => isDone, 10_000)) throw new Error(`no topic ${name}`)
    world.runFor(200)
  }

  start(actor: Actor): void {
    actor.start(this.cluster.world.node(actor.name).ports)
  }

  /** Crashes the client's node and restarts it after `downMs`. */
  crashClient(actor: Actor, downMs = 100): void {
    const node = this.cluster.world.node(actor.name)
    node.crash()
    this.cluster.world.runFor(downMs)
    actor.start(node.restart())
  }

  /** Waits for a stopped or finite actor to finish. On timeout, returns what is still pending. */
  settle(actor: Actor, limitMs = 20_000): string | null {
    this.cluster.world.runUntil(() => actor.pending() === null, limitMs)
    return actor.pending()
  }

  stop(actor: Actor, limitMs = 20_000): string | null {
    actor.stop()
    return this.settle(actor, limitMs)
  }

  /** Waits for a reader or group to reach the ends of the final read. On timeout, returns its lag. */
  catchUp(client: WorkloadPlan, limitMs: number): string | null {
    const progress = new ClientProgress([client])
    for (const entry of this.history.entries) progress.onEntry(entry)
    this.history.onEntry((entry) => progress.onEntry(entry))
    const ends = new Map<string, { topic: string; end: number }>()
    for (const { process, operation } of this.entries('list-offsets', 'ok')) {
      const { topic, partition, which, offset: end = 0 } = operation
      if (process === 'final' && which === 'latest')
        ends.set(`${topic}-${partition}`, { topic, end })
    }
    if (ends.size === 0) return 'there was no final read'
    const lag = (): string | null => progress.behind(ends, () => true)
    this.cluster.world.runUntil(() => lag() === null, limitMs)
    return lag()
  }

  leaderOf(topic: string, partition: number): number {
    let isDone = false
    this.admin.refresh(() => (isDone = true))
    this.cluster.world.runUntil(() => isDone, 5000)
    return this.admin.partition(topic, partition)?.leaderId ?? -1
  }

  crashLeader(topic: string, partition: number): number {
    const leader = this.leaderOf(topic, partition)
    this.cluster.crash(leader)
    return leader
  }

  entries<Op extends Operation['op']>(
    op: Op,
    kind?: HistoryEntry['kind'],
  ): readonly (HistoryEntry & { readonly operation: OperationOf<Op> })[] {
    return this.history.entries.filter(
      (entry) => entry.operation.op === op && (kind === undefined || entry.kind === kind),
    ) as never
  }

  /** The sends with this outcome. */
  sends(kind: HistoryEntry['kind']): readonly SendOperation[] {
    return this.entries('send', kind).map(({ operation }) => operation)
  }

  /** The values that polls with this purpose read from a partition, in order. */
  read(purpose: PollOperation['purpose'], partition: number, process?: string): readonly string[] {
    return this.entries('poll', 'ok')
      .filter((entry) => process === undefined || entry.process === process)
      .map(({ operation }) => operation)
      .filter((poll) => poll.purpose === purpose && poll.partition === partition)
      .flatMap((poll) => poll.records?.map(({ value }) => value) ?? [])
  }
}

/** Lists violations of the rule that invocations and completions pair up one to one. */
export function historyProblems(entries: readonly HistoryEntry[]): readonly string[] {
  const problems: string[] = []
  const open = new Map<number, HistoryEntry>()
  for (const entry of entries) {
    if (entry.kind === 'invoke') open.set(entry.index, entry)
    else if (entry.of !== entry.index && !open.delete(entry.of)) {
      problems.push(`entry ${entry.index} ends ${entry.of}, which is not open`)
    }
  }
  for (const { index, operation } of open.values())
    problems.push(`${operation.op} ${index} is open`)
  return problems
}
