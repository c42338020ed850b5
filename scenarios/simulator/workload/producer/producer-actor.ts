import { assert, present } from '../../../../src/base/assert.ts'
import type { ProducerPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { RecordingProducer, type BatchRecord } from './recording-producer.ts'
import { SequenceProber } from './sequence-prober.ts'
import {
  createActor,
  jitter,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

const MAX_BURST_BATCHES = 5
/** Minimum mean batch interval after the faults end, so that lagging followers can catch up. */
const CALM_EVERY_MS = 300

interface PartitionState {
  readonly partition: number
  readonly prober: SequenceProber | null
  openBatches: number
}

/** Sends unique values to the partitions round-robin, in one producer session per incarnation. */
export function createProducerActor(plan: ProducerPlan, context: WorkloadContext): Actor {
  assert(plan.inFlight >= 1, `inFlight is ${plan.inFlight}`)
  assert(plan.partitions.length > 0, `producer ${plan.name} has no partitions`)
  return createActor(plan, context, ProducerIncarnation)
}

class ProducerIncarnation implements Incarnation {
  readonly #plan: ProducerPlan
  readonly #context: IncarnationContext
  readonly #producer: RecordingProducer
  readonly #partitions: readonly PartitionState[]
  #turn = 0
  #records = 0
  #isCalm = false
  #isStopped = false

  constructor(plan: ProducerPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    const producer = new RecordingProducer(context, [plan.topic], plan)
    this.#producer = producer
    const hasProbes = plan.probes === true && producer.isIdempotent && plan.acks === -1
    const options = { plan, context, producer, nextRecord: () => this.#nextRecord() }
    const states = new Map<number, PartitionState>()
    for (const partition of plan.partitions) {
      const prober = hasProbes ? new SequenceProber({ ...options, partition }) : null
      states.set(partition, { partition, prober, openBatches: 0 })
    }
    this.#partitions = plan.partitions.map((each) => present(states.get(each), 'a partition'))
    this.#wait(1)
  }

  calm(): void {
    this.#isCalm = true
  }

  stop(): void {
    this.#isStopped = true
    this.#producer.link.closeWhenIdle(this, 'producer.closing', () => this.#producer.close())
  }

  pending(): string | null {
    if (this.#producer.link.isClosed) return null
    let open = 0
    for (const { openBatches, prober } of this.#partitions) {
      open += openBatches + (prober?.isInFlight === true ? 1 : 0)
    }
    return open === 0 ? null : `producer ${this.#context.process} waits for ${open} batches`
  }

  abandon(): void {
    this.#producer.abandon()
    for (const { prober } of this.#partitions) prober?.abandon()
  }

  /** Pauses after a burst to keep the average rate. Bursts provoke reordering and duplicates. */
  #wait(batches: number): void {
    const { random } = this.#context
    const everyMs = Math.max(this.#plan.everyMs, this.#isCalm ? CALM_EVERY_MS : 0)
    const delayMs = jitter(random, everyMs * batches)
    this.#producer.link.after(delayMs, 'producer.next', () => this.#sendSome())
  }

  #sendSome(): void {
    if (this.#isStopped) return
    const burst = 1 + this.#context.random.below(Math.min(this.#plan.inFlight, MAX_BURST_BATCHES))
    const state = present(this.#partitions[this.#turn % this.#partitions.length], 'a partition')
    this.#turn += 1
    for (let sent = 0; sent < burst && this.#canSend(state); sent += 1) this.#sendBatch(state)
    this.#wait(burst)
  }

  #canSend({ prober, openBatches }: PartitionState): boolean {
    if (prober !== null && (prober.isDue || prober.isInFlight)) return false
    return openBatches < this.#plan.inFlight
  }

  #sendBatch(state: PartitionState): void {
    const { topic, batchRecords } = this.#plan
    const { partition, prober } = state
    const number = this.#records
    const records = Array.from({ length: batchRecords }, () => this.#nextRecord())
    state.openBatches += 1
    this.#producer.send({ topic, partition }, records, (result) => {
      state.openBatches -= 1
      prober?.onBatchComplete(number, result)
      if (prober?.isDue === true && state.openBatches === 0 && !this.#isStopped) prober.probe()
    })
  }

  #nextRecord(): BatchRecord {
    const { keys } = this.#plan
    const number = this.#records
    this.#records += 1
    return {
      value: `${this.#context.process}:${number}`,
      key: keys === 0 ? null : `k${number % keys}`,
    }
  }
}
