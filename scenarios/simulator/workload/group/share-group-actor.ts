import {
  Admin,
  AlterOperation,
  ConfigResourceType,
  KafkaError,
  ShareConsumer,
  type AcknowledgementOutcome,
  type Properties,
} from '../../../../src/client/index.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import type { SharedRecordOperation } from '../../history/operation.ts'
import { SHARE_DELIVERY_LIMIT } from '../../plan/share-group-settings.ts'
import type { ShareGroupPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { valueOrError } from './group-tool.ts'
import { bootstrapServers } from '../client-link.ts'
import {
  createActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'
import { clientNamesOf } from '../../plan/client-names.ts'

const POLL_MS = 300
const CLOSE_MS = 1000

/** Errors that mean the leader did not apply the acknowledgement, so the record is redelivered. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
  ErrorCode.INVALID_RECORD_STATE,
])

const GROUP_SETTINGS = {
  'share.auto.offset.reset': 'earliest',
  'share.delivery.count.limit': String(SHARE_DELIVERY_LIMIT),
}

/** Creates share group members that accept every record. */
export function createShareGroupActors(
  plan: ShareGroupPlan,
  context: WorkloadContext,
): readonly Actor[] {
  return clientNamesOf(plan).map((name) =>
    createActor({ ...plan, name }, context, ShareMemberIncarnation),
  )
}

class ShareMemberIncarnation implements Incarnation {
  readonly #plan: ShareGroupPlan
  readonly #context: IncarnationContext
  readonly #properties: Properties
  readonly #consumer: ShareConsumer
  /** Accepted records whose acknowledgement has no response yet, keyed by partition and offset. */
  readonly #awaitingResponse = new Map<string, SharedRecordOperation>()
  #isStopped = false
  #isGone = false
  #isOver = false

  constructor(plan: ShareGroupPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#properties = {
      'bootstrap.servers': bootstrapServers(context.bootstrap),
      'client.id': context.process,
      'request.timeout.ms': String(plan.requestTimeoutMs),
      'default.api.timeout.ms': String(plan.requestTimeoutMs),
    }
    this.#consumer = new ShareConsumer(
      {
        ...this.#properties,
        'group.id': plan.groupId,
        'max.poll.records': String(plan.records),
        'fetch.max.wait.ms': String(POLL_MS),
      },
      context.ports,
    )
    this.#consumer.onAcknowledged((outcome) => this.#onAcknowledged(outcome))
    void this.#run()
  }

  stop(): void {
    this.#isStopped = true
  }

  pending(): string | null {
    return this.#isOver || this.#isGone ? null : `${this.#context.process} is in its group`
  }

  /** The leader may have applied the pending acknowledgements, so their outcome is unknown. */
  abandon(): void {
    this.#isGone = true
    for (const operation of this.#awaitingResponse.values()) this.#note(operation)
  }

  async #run(): Promise<void> {
    await this.#configure()
    if (!this.#isStopped) this.#consumer.subscribe([this.#plan.topic])
    while (!this.#isStopped) {
      const records = await valueOrError(this.#consumer.poll(POLL_MS))
      if (this.#isGone) return
      for (const record of records instanceof Error ? [] : records) {
        const { partition, offset, deliveryCount } = record
        const name = this.#nameOf(partition, offset)
        this.#note({ op: 'share-delivered', ...name, deliveryCount })
        this.#awaitingResponse.set(`${partition} ${offset}`, {
          op: 'share-accepted',
          ...name,
          isUnknown: true,
        })
      }
    }
    await this.#consumer.close({ timeoutMs: CLOSE_MS })
    this.#isOver = true
  }

  /**
   * Every member sets the group config, so the group starts at the earliest offset whichever joins
   * first.
   */
  async #configure(): Promise<void> {
    const admin = new Admin(this.#properties, this.#context.ports)
    const resource = { type: ConfigResourceType.GROUP, name: this.#plan.groupId }
    const alterations = Object.entries(GROUP_SETTINGS).map(([name, value]) => ({
      name,
      operation: AlterOperation.SET,
      value,
    }))
    while (!this.#isStopped) {
      const result = await valueOrError(admin.configs.alter(resource, alterations))
      if (!(result instanceof Error)) break
    }
    await admin.close()
  }

  #onAcknowledged({ partition, offsets, error }: AcknowledgementOutcome): void {
    if (this.#isGone) return
    for (const offset of offsets) this.#awaitingResponse.delete(`${partition} ${offset}`)
    if (error instanceof KafkaError && REJECTIONS.has(error.errorCode)) return
    for (const offset of offsets) {
      const operation = { op: 'share-accepted', ...this.#nameOf(partition, offset) } as const
      this.#note(error === null ? operation : { ...operation, isUnknown: true })
    }
  }

  #nameOf(
    partition: number,
    offset: number,
  ): Pick<SharedRecordOperation, 'group' | 'topic' | 'partition' | 'offset'> {
    return { group: this.#plan.groupId, topic: this.#plan.topic, partition, offset }
  }

  #note(operation: SharedRecordOperation): void {
    this.#context.history.note(this.#context.process, operation)
  }
}
