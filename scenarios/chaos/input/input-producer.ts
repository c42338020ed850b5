// Writes input with a producer ID of its own, in the batches and transactions that a fault chooses.
import { producerRecords } from '../../../fixture/internal.ts'
import { TimeoutError } from '../../../src/base/errors.ts'
import type { Producer, Properties } from '../../../src/client/index.ts'
import { addPartitionsToTxnApi } from '../../../src/wire/messages/24-add-partitions-to-txn.ts'
import { endTxnApi } from '../../../src/wire/messages/26-end-txn.ts'
import type { RecordPosition } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import type { InputRecord } from './input-records.ts'
import type { InputCluster } from './input-cluster.ts'

/** Later versions add a partition to a transaction only with its first record (KIP-890). */
const CLASSIC_PROTOCOL = { limits: { max: 3 } }
const COORDINATOR_MS = 60_000

export interface ProducerOptions {
  readonly cluster: InputCluster
  readonly clock: RunClock
  readonly topic: string
  readonly partitions: number
}

export class InputProducer {
  readonly #options: ProducerOptions
  readonly #producer: Producer
  readonly #transactionalId: string
  #isInitialized = false
  #hasRecords = false

  constructor(options: ProducerOptions, properties: Properties) {
    this.#options = options
    this.#transactionalId = properties['transactional.id'] ?? ''
    this.#producer = options.cluster.createProducer(properties)
  }

  /** A transactional producer begins a transaction if it has none. */
  async send(records: readonly InputRecord[]): Promise<readonly RecordPosition[]> {
    const { topic, partitions } = this.#options
    if (records.length === 0) return []

    await this.#producer.partitionsFor(topic, partitions)
    if (this.#transactionalId !== '' && !this.#hasRecords) {
      await this.#initialize()
      this.#producer.beginTransaction()
      this.#hasRecords = true
    }

    return Promise.all(producerRecords(topic, records).map((each) => this.#producer.send(each)))
  }

  /** A transaction without records still leaves a marker in every partition. */
  async end(isCommit: boolean): Promise<void> {
    if (!this.#hasRecords) return this.#writeMarkers(isCommit)

    this.#hasRecords = false
    await (isCommit ? this.#producer.commitTransaction() : this.#producer.abortTransaction())
  }

  close(): Promise<void> {
    return this.#producer.close({ timeoutMs: 0 })
  }

  async #initialize(): Promise<void> {
    if (!this.#isInitialized) await this.#producer.initTransactions()
    this.#isInitialized = true
  }

  /** Ends an empty transaction, as a producer does whose only Produce request has failed. */
  async #writeMarkers(committed: boolean): Promise<void> {
    const { cluster, clock, topic, partitions } = this.#options
    const { admin } = cluster
    const transactionalId = this.#transactionalId
    await this.#initialize()

    const describe = (): ReturnType<typeof admin.transactions.describe> =>
      admin.transactions.describe(transactionalId)
    const add = async (): Promise<boolean> => {
      const { producerId, producerEpoch, coordinator } = await describe()
      const request = {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: topic, partitions: [...Array(partitions).keys()] }],
      }
      await admin.request(addPartitionsToTxnApi, request, coordinator, CLASSIC_PROTOCOL)
      return (await describe()).state === 'Ongoing'
    }
    const end = async (): Promise<boolean> => {
      const { producerId, producerEpoch, coordinator } = await describe()
      const request = { transactionalId, producerId, producerEpoch, committed }
      const { body } = await admin.request(endTxnApi, request, coordinator, CLASSIC_PROTOCOL)
      return body.errorCode === 0
    }

    for (const step of [add, end]) {
      if (await clock.until(COORDINATOR_MS, step)) continue
      throw new TimeoutError('the coordinator did not accept an empty transaction on the input')
    }
  }
}
