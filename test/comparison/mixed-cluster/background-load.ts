import { ClientHost } from '../../../scenarios/catalogue/real/client-host.ts'
import {
  cluster as clusterPlan,
  copier,
  group,
  readers,
  topic,
  transactional,
} from '../../../scenarios/catalogue/lib/plan-builders.ts'
import { checkHistory, type CheckOutcome } from '../../../scenarios/simulator/checks/index.ts'
import { OperationHistory } from '../../../scenarios/simulator/history/history.ts'
import { actorOf } from '../../../scenarios/simulator/history/process-name.ts'
import { budgetOf } from '../../../scenarios/simulator/plan/fault-budget.ts'
import type { Plan } from '../../../scenarios/simulator/plan/plan.ts'
import type { WorkloadPlan } from '../../../scenarios/simulator/plan/workload-plan.ts'
import type { Actor } from '../../../scenarios/simulator/run/backend.ts'
import { isCopier, isSource } from '../../../scenarios/simulator/run/client-roles.ts'
import {
  FinalReader,
  finalReadersOf,
} from '../../../scenarios/simulator/workload/consumer/final-reader.ts'
import { createActors } from '../../../scenarios/simulator/workload/create-actors.ts'
import type { WorkloadContext } from '../../../scenarios/simulator/workload/workload-actor.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { idInPartition } from './leadership.ts'
import { BROKER_IDS, PARTITIONS, TIMEOUT_MS, type MixedCluster } from './mixed-cluster.ts'

const GROUP_PROTOCOLS = ['classic', 'consumer', 'mixed'] as const
/** Short segments make recovery use the other implementation's indexes and producer snapshots. */
const TOPIC_SHAPE = { configs: { 'segment.ms': '5000' } }

/** Each coordinator has a producer, an exactly-once copier and a consumer group. */
function clientsOf(partition: (typeof PARTITIONS)[number]): WorkloadPlan[] {
  const transactions = {
    everyMs: 150,
    abortPermille: 300,
    timeoutMs: 60_000,
    requestTimeoutMs: 10_000,
  }
  const copierId = idInPartition('copier', partition)

  return [
    transactional(idInPartition('producer', partition), { ...transactions, openMs: 50 }),
    copier({
      ...transactions,
      name: copierId,
      transactionalId: copierId,
      groupId: copierId,
      partitions: [partition],
    }),
    group({
      name: `member${partition}`,
      groupId: idInPartition('group', partition),
      groupProtocol: GROUP_PROTOCOLS[partition],
      members: 2,
      sessionTimeoutMs: 10_000,
    }),
  ]
}

/** The plan lists no faults, so the checks tolerate neither a loss nor a stale read. */
export const LOAD_PLAN: Plan = {
  name: 'mixed-cluster',
  seed: 1,
  profile: 'transactions',
  cluster: clusterPlan({ brokers: BROKER_IDS.length, controllers: 1 }),
  topics: [topic('t', TOPIC_SHAPE), topic('copy', TOPIC_SHAPE)],
  workload: [
    ...PARTITIONS.flatMap(clientsOf),
    ...readers(1, { topic: 'copy', isolation: 'read_committed', everyMs: 150 }),
  ],
  faults: [],
  chaosMs: 0,
  healLimitMs: TIMEOUT_MS,
}

/** Runs the simulator's clients on a mixed cluster, and judges their history with its checks. */
export class BackgroundLoad {
  readonly #cluster: MixedCluster
  readonly #context: WorkloadContext
  readonly #clients: { readonly plan: WorkloadPlan; readonly actor: Actor }[] = []
  readonly #hosts: ClientHost[] = []

  constructor(cluster: MixedCluster) {
    this.#cluster = cluster
    this.#context = {
      history: new OperationHistory(() => performance.now()),
      bootstrap: cluster.bootstrap,
      random: SimRandom.ofSeed(LOAD_PLAN.seed),
    }
  }

  start(): void {
    for (const plan of LOAD_PLAN.workload) {
      for (const actor of createActors(plan, this.#context)) {
        this.#clients.push({ plan, actor })
        this.#launch(actor)
      }
    }
  }

  /** Waits until each writer has committed and aborted again, and each group has committed offsets. */
  async untilProgress(): Promise<void> {
    const { entries } = this.#context.history
    const from = entries.length
    const goals = LOAD_PLAN.workload.flatMap((plan) => {
      if (plan.kind === 'group') return [`${plan.groupId} commits`]
      return plan.kind === 'reader' ? [] : [`${plan.name} commits`, `${plan.name} aborts`]
    })

    await this.#cluster.until('progress of every client', () => {
      const missing = new Set(goals)

      for (const { kind, operation, process } of entries.slice(from)) {
        if (kind !== 'ok') continue
        if (operation.op === 'commit') missing.delete(`${operation.group} commits`)
        if (operation.op !== 'end-transaction') continue
        missing.delete(`${actorOf(process)} ${operation.isCommit ? 'commits' : 'aborts'}`)
      }
      return missing.size === 0 || `missing: ${[...missing].join(', ')}`
    })
  }

  /** Stops the writers, reads every partition, lets the consumers catch up and checks the history. */
  async finish(): Promise<readonly CheckOutcome[]> {
    await this.#stop(isSource)
    await this.#stop(isCopier)

    const finalReaders = finalReadersOf(LOAD_PLAN).map(
      (plan) => new FinalReader(plan, this.#context),
    )
    for (const reader of finalReaders) this.#launch(reader)
    await this.#untilIdle('the final reads', finalReaders)

    await this.#cluster.until('the consumers to catch up', () => {
      const outcome = this.#check().find(({ invariant }) => invariant === 'consumers-catch-up')
      return outcome?.violations[0]?.message ?? true
    })
    await this.#stop(() => true)
    return this.#check()
  }

  close(): void {
    for (const host of this.#hosts) host.crash()
  }

  #launch(actor: Actor): void {
    const host = new ClientHost(actor.name, this.#context.random.fork(actor.name), () => undefined)
    this.#hosts.push(host)
    actor.start(host.start())
  }

  async #stop(isSelected: (plan: WorkloadPlan) => boolean): Promise<void> {
    const actors = this.#clients.filter(({ plan }) => isSelected(plan)).map(({ actor }) => actor)
    for (const actor of actors) actor.stop()
    await this.#untilIdle('the clients to stop', actors)
  }

  async #untilIdle(what: string, actors: readonly Actor[]): Promise<void> {
    await this.#cluster.until(what, () => {
      const reasons = actors.flatMap((actor) => actor.pending() ?? [])
      return reasons[0] ?? true
    })
  }

  #check(): readonly CheckOutcome[] {
    return checkHistory({
      plan: LOAD_PLAN,
      entries: this.#context.history.entries,
      budget: budgetOf(LOAD_PLAN),
      isFinalReadComplete: true,
    })
  }
}
