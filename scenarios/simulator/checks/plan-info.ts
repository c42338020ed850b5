import { faultTopic, type ClusterFaultKind } from '../../../failures/faults/index.ts'
import { DEAD_LETTERS } from '../plan/poison.ts'
import type { Plan } from '../plan/plan.ts'
import { actorOf } from '../history/process-name.ts'
import type {
  ConnectGroupPlan,
  CopierPlan,
  GroupPlan,
  ReaderPlan,
  ShareGroupPlan,
} from '../plan/workload-plan.ts'

/** A larger clock change may expire records that are only seconds old. */
const EXPIRING_JUMP_MS = 86_400_000

/**
 * Faults that cannot leave a zombie leader: the old leader is dead, or stays in its successor's ISR
 * until it learns of the change. After any other fault a deposed leader may serve stale reads for a
 * while, as in Apache Kafka, which has no leader leases.
 */
const WITHOUT_ZOMBIES: ReadonlySet<ClusterFaultKind> = new Set<ClusterFaultKind>([
  'crash',
  'power-cut',
  'power-cut-all',
  'reset',
  'bit-flip',
  'elect-preferred',
  'create-partitions',
  'reassign-topic',
  'alter-topic',
  'client-crash',
  'client-pause',
])

const CORRUPTING: ReadonlySet<ClusterFaultKind> = new Set<ClusterFaultKind>([
  'bit-flip',
  'lose-write',
  'misdirect-write',
  'stale-disk',
  'lying-fsync',
])

/** The properties of a plan that decide which guarantees apply to its history. */
export class PlanInfo {
  /** No live leader is deposed without knowing it. */
  readonly hasNoZombies: boolean
  readonly bitFlips: number
  /** No fault changes stored bytes. */
  readonly hasNoCorruption: boolean
  readonly groups: ReadonlyMap<string, GroupPlan>
  readonly readers: readonly ReaderPlan[]
  readonly shareGroups: readonly ShareGroupPlan[]
  readonly copiers: readonly CopierPlan[]
  readonly connectGroups: readonly ConnectGroupPlan[]
  /** Topics with records that have no `send` in the history. */
  readonly foreignTopics: ReadonlySet<string>
  readonly #plan: Plan
  readonly #recreated = new Set<string>()
  readonly #compacted = new Set<string>()
  readonly #expiring = new Set<string>()
  #doesAllExpire: boolean

  constructor(plan: Plan) {
    this.#plan = plan
    this.hasNoZombies = plan.faults.every(({ kind }) => WITHOUT_ZOMBIES.has(kind))
    this.hasNoCorruption = plan.faults.every(({ kind }) => !CORRUPTING.has(kind))
    this.bitFlips = plan.faults.filter(({ kind }) => kind === 'bit-flip').length
    const groups = plan.workload.filter((client) => client.kind === 'group')
    this.groups = new Map(groups.map((group) => [group.groupId, group]))
    this.readers = plan.workload.filter((client) => client.kind === 'reader')
    this.shareGroups = plan.workload.filter((client) => client.kind === 'share-group')
    this.copiers = plan.workload.filter((client) => client.kind === 'copier')
    this.foreignTopics = new Set(
      plan.workload.flatMap((client) => {
        if (client.kind === 'connect') return [client.topic]
        if (client.kind !== 'connect-group') return []
        return client.poisonEvery === undefined ? [client.topic] : [client.topic, DEAD_LETTERS]
      }),
    )
    this.connectGroups = plan.workload.filter((client) => client.kind === 'connect-group')
    this.#doesAllExpire = Object.keys(plan.cluster.properties).some(
      (name) => name.startsWith('log.retention.') && !name.startsWith('log.retention.check.'),
    )
    for (const topic of plan.topics) {
      for (const [name, value] of Object.entries(topic.configs))
        this.#applyConfig(topic.name, name, value)
    }
    this.#readFaults()
  }

  isRecreated(topic: string): boolean {
    return this.#recreated.has(topic)
  }

  isCompacted(topic: string): boolean {
    return this.#compacted.has(topic)
  }

  /** Whether retention may delete records. */
  mayExpire(topic: string): boolean {
    return this.#doesAllExpire || this.#expiring.has(topic)
  }

  partitionsOf(topic: string): number {
    return this.#plan.topics.find(({ name }) => name === topic)?.partitions ?? 0
  }

  /** Members are named after their plan: `name-1`, or `name-1/2` after a restart. */
  groupOf(process: string): GroupPlan | null {
    const [, name] = /^(.+)-\d+$/.exec(actorOf(process)) ?? []
    for (const group of this.groups.values()) if (group.name === name) return group
    return null
  }

  /** Whether the process belongs to the workload rather than the harness. */
  isWorkload(process: string): boolean {
    const actor = actorOf(process)
    return this.#plan.workload.some(({ name }) => actor === name || actor.startsWith(`${name}-`))
  }

  /** Whether the process is a client that does not verify CRCs. */
  skipsCrc(process: string): boolean {
    const actor = actorOf(process)
    return this.#plan.workload.some(
      ({ kind, name }) => kind === 'kafkajs' && (actor === name || actor.startsWith(`${name}-`)),
    )
  }

  /**
   * Returns how many flipped bits may make the process skip records. A flip in a batch's record
   * count or in an offset delta has that effect on a client that does not verify CRCs.
   */
  misleadingFlips(process: string): number {
    return this.skipsCrc(process) ? this.bitFlips : 0
  }

  #readFaults(): void {
    for (const fault of this.#plan.faults) {
      const { kind, params } = fault
      if (kind === 'recreate-topic') this.#recreated.add(faultTopic(fault))
      if (kind === 'alter-topic') this.#applyConfig(faultTopic(fault), params.name, params.value)
      const isJump = kind === 'clock-jump' || kind === 'clock-skew'
      if (isJump && Math.abs(params.ms) > EXPIRING_JUMP_MS) this.#doesAllExpire = true
    }
  }

  #applyConfig(topic: string, name: string, value: string): void {
    if (name.startsWith('retention.') && value !== '-1') this.#expiring.add(topic)
    if (name === 'cleanup.policy' && value.includes('compact')) this.#compacted.add(topic)
  }
}
