import type { ClientLink } from '../client-link.ts'
import { RecordingProducer } from './recording-producer.ts'
import {
  TaskActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

const RETRY_MS = 100
const DEFAULT_TIMEOUT_MS = 2000

export interface VerificationPlan {
  readonly name: string
  readonly topics: readonly string[]
  readonly requestTimeoutMs?: number
}

class VerificationIncarnation implements Incarnation {
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #producer: RecordingProducer
  /** The last error of each partition without an acknowledged record, and of each unknown topic. */
  readonly #missing = new Map<string, string>()
  #sent = 0

  constructor(plan: VerificationPlan, context: IncarnationContext) {
    this.#context = context
    const { topics, requestTimeoutMs = DEFAULT_TIMEOUT_MS } = plan
    this.#producer = new RecordingProducer(context, topics, { requestTimeoutMs })
    this.#link = this.#producer.link
    for (const topic of plan.topics) {
      this.#missing.set(topic, 'the topic is not known')
      this.#begin(topic)
    }
  }

  stop(): void {
    this.#producer.close()
  }

  pending(): string | null {
    const next = this.#missing.entries().next()
    if (next.done !== true) {
      const [where, error] = next.value
      return `no fresh acks=all send to ${where} succeeds: ${error}`
    }
    this.#producer.close()
    return null
  }

  abandon(): void {
    this.#producer.abandon()
  }

  #begin(topic: string): void {
    const count = this.#link.partitionCount(topic)
    if (count === 0) {
      this.#link.updater.requestUpdate()
      return this.#link.after(RETRY_MS, 'verify.begin', () => this.#begin(topic))
    }
    this.#missing.delete(topic)
    for (let partition = 0; partition < count; partition += 1) {
      this.#missing.set(`${topic}-${partition}`, 'no response yet')
      this.#send(topic, partition)
    }
  }

  #send(topic: string, partition: number): void {
    const again = (): void => {
      this.#link.after(RETRY_MS, 'verify.retry', () => this.#send(topic, partition))
    }
    if (this.#link.leaderOf(topic, partition) === null) {
      this.#missing.set(`${topic}-${partition}`, 'no leader can be reached')
      return again()
    }
    this.#sent += 1
    const value = `${this.#context.process}:${topic}-${partition}:${this.#sent}`
    this.#producer.send({ topic, partition }, [{ value, key: 'verify' }], (result) => {
      if (result instanceof Error) {
        this.#missing.set(`${topic}-${partition}`, result.message)
        again()
      } else this.#missing.delete(`${topic}-${partition}`)
    })
  }
}

/**
 * Checks that every partition accepts an acks=all send after the faults are healed. Each attempt
 * uses a unique value, which distinguishes it from an earlier attempt that was appended late.
 */
export class VerificationProduce extends TaskActor {
  protected readonly task = 'the verification'

  constructor(plan: VerificationPlan, context: WorkloadContext) {
    super(plan.name, context, (incarnation) => new VerificationIncarnation(plan, incarnation))
  }
}
