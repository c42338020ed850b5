import type { BrokerId, ProducerId } from '../../../src/base/ids.ts'
import { coordinatorPartition } from '../../../src/base/java-hash.ts'
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { SwitchableConnection } from '../../../src/client/network/connection.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Address, Network } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  addPartitionsToTxnApi,
  type AddPartitionsToTxnResponse,
} from '../../../src/wire/messages/24-add-partitions-to-txn.ts'
import { endpointNamed } from '../../metadata/cluster-image.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { TRANSACTION_STATE_TOPIC } from '../../metadata/topic-name.ts'
import type { StepRunner } from '../step-runner.ts'

/** The latest AddPartitionsToTxn version. Kafka brokers support it since 3.8. */
const VERSION = 5

/**
 * The client's level of KIP-890 support: `old` has none, `abortable` understands
 * TRANSACTION_ABORTABLE, and `implicit` also lets the broker add partitions to the transaction.
 */
export type TransactionSupport = 'old' | 'abortable' | 'implicit'

export interface ProduceTransaction {
  readonly transactionalId: string
  readonly support: TransactionSupport
}

export interface VerifiedTransaction extends ProduceTransaction {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  readonly partitions: readonly TopicPartition[]
}

/** Errors by `topic-partition`. A partition without an entry is part of the transaction. */
export type VerificationErrors = ReadonlyMap<string, ErrorCode>

export interface TransactionVerifierOptions {
  readonly brokerId: BrokerId
  readonly clock: Clock
  readonly network: Network
  readonly image: () => MetadataImage
  readonly interBrokerListenerName: string
  readonly requestTimeoutMs: number
  readonly steps: StepRunner
}

interface PendingVerification {
  readonly transaction: VerifiedTransaction
  readonly done: (errors: VerificationErrors) => void
}

/** A coordinator broker. One request is in flight, and later verifications are batched. */
interface Peer {
  readonly connection: SwitchableConnection
  /** Keyed by transactional ID. */
  waiting: Map<string, PendingVerification>
  isBusy: boolean
}

/**
 * Sends AddPartitionsToTxn to transaction coordinators to verify or add partitions, like Kafka's
 * AddPartitionsToTxnManager.
 */
export class TransactionVerifier {
  readonly #options: TransactionVerifierOptions
  readonly #peers = new Map<BrokerId, Peer>()
  #isClosed = false

  constructor(options: TransactionVerifierOptions) {
    this.#options = options
  }

  /**
   * Calls `done` once, possibly synchronously. A second verification for the same producer epoch
   * means that the client reconnected, so the first fails with NETWORK_EXCEPTION if still queued.
   */
  verify(transaction: VerifiedTransaction, done: PendingVerification['done']): void {
    const coordinator = this.#coordinatorOf(transaction.transactionalId)
    if (coordinator === null || this.#isClosed) {
      return done(errorsOf(transaction, ErrorCode.COORDINATOR_NOT_AVAILABLE))
    }
    const peer = this.#peer(coordinator)
    const earlier = peer.waiting.get(transaction.transactionalId)
    const earlierEpoch = earlier?.transaction.producerEpoch ?? -Infinity
    if (transaction.producerEpoch < earlierEpoch) {
      return done(errorsOf(transaction, ErrorCode.INVALID_PRODUCER_EPOCH))
    }
    // Replace it first: its response lets its connection handle the next request, which may verify.
    peer.waiting.set(transaction.transactionalId, { transaction, done })
    const isSame = transaction.producerEpoch === earlierEpoch
    const error = isSame ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.INVALID_PRODUCER_EPOCH
    earlier?.done(errorsOf(earlier.transaction, error))
    this.#pump(coordinator, peer)
  }

  /** Fails the queued verifications and closes the connections. */
  close(): void {
    this.#isClosed = true
    for (const peer of this.#peers.values()) {
      const { connection, waiting } = peer
      peer.waiting = new Map()
      for (const { transaction, done } of waiting.values()) {
        done(errorsOf(transaction, ErrorCode.NETWORK_EXCEPTION))
      }
      connection.close()
    }
    this.#peers.clear()
  }

  /** The leader of the `__transaction_state` partition that owns the ID. */
  #coordinatorOf(transactionalId: string): BrokerId | null {
    const image = this.#options.image()
    const count = image.topicsByName.get(TRANSACTION_STATE_TOPIC)?.partitions.size ?? 0
    if (count === 0) return null
    const index = coordinatorPartition(transactionalId, count)
    const leader = image.partition(TRANSACTION_STATE_TOPIC, index)?.leader ?? -1
    return this.#addressOf(leader) === null ? null : leader
  }

  #addressOf(id: BrokerId): Address | null {
    const { image, interBrokerListenerName } = this.#options
    const broker = image().brokers.get(id)
    if (broker === undefined || broker.isFenced) return null
    const listener = endpointNamed(broker.listeners, interBrokerListenerName)
    return listener === undefined ? null : { host: listener.host, port: listener.port }
  }

  #peer(id: BrokerId): Peer {
    const known = this.#peers.get(id)
    if (known !== undefined) return known
    const { brokerId, network, clock } = this.#options
    const clientId = `broker-${brokerId}-txn-verifier`
    const connection = new SwitchableConnection({ network, clock, clientId })
    const peer: Peer = { connection, waiting: new Map(), isBusy: false }
    this.#peers.set(id, peer)
    return peer
  }

  #pump(id: BrokerId, peer: Peer): void {
    if (peer.isBusy || peer.waiting.size === 0 || this.#isClosed) return
    const pending = [...peer.waiting.values()]
    peer.waiting = new Map()
    const address = this.#addressOf(id)
    const connection = address === null ? null : peer.connection.to(address)
    if (connection === null) {
      for (const { transaction, done } of pending) {
        done(errorsOf(transaction, ErrorCode.COORDINATOR_NOT_AVAILABLE))
      }
      return
    }
    peer.isBusy = true
    const body = { transactions: pending.map(({ transaction }) => requestOf(transaction)) }
    const { requestTimeoutMs, steps } = this.#options
    const api = addPartitionsToTxnApi
    connection.request(api, VERSION, body, requestTimeoutMs, (_error, response) => {
      steps.run(() => {
        peer.isBusy = false
        for (const { transaction, done } of pending) done(outcomeOf(transaction, response))
        this.#pump(id, peer)
      })
    })
  }
}

function requestOf(transaction: VerifiedTransaction) {
  const byTopic = new Map<string, number[]>()
  for (const { topic, partition } of transaction.partitions) {
    byTopic.set(topic, [...(byTopic.get(topic) ?? []), partition])
  }
  return {
    transactionalId: transaction.transactionalId,
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    verifyOnly: transaction.support !== 'implicit',
    topics: [...byTopic].map(([name, partitions]) => ({ name, partitions })),
  }
}

/** Maps the response to errors for the producer, hiding inter-broker authorization errors. */
function outcomeOf(
  transaction: VerifiedTransaction,
  response: AddPartitionsToTxnResponse | null,
): VerificationErrors {
  if (response === null) return errorsOf(transaction, ErrorCode.NETWORK_EXCEPTION)
  if (response.errorCode !== ErrorCode.NONE) {
    const isForbidden = response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    const error = isForbidden ? ErrorCode.INVALID_TXN_STATE : (response.errorCode as ErrorCode)
    return errorsOf(transaction, error)
  }
  const { transactionalId, support } = transaction
  const result = response.resultsByTransaction.find(
    (each) => each.transactionalId === transactionalId,
  )
  if (result === undefined) return errorsOf(transaction, ErrorCode.NETWORK_EXCEPTION)
  const errors = new Map<string, ErrorCode>()
  for (const { name, resultsByPartition } of result.topicResults) {
    for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
      if (partitionErrorCode === ErrorCode.NONE) continue
      const error = producerError(partitionErrorCode as ErrorCode, support)
      errors.set(topicPartitionKey(name, partitionIndex), error)
    }
  }
  return errors
}

/** Producers expect INVALID_PRODUCER_EPOCH here, and old ones lack TRANSACTION_ABORTABLE. */
function producerError(error: ErrorCode, support: TransactionSupport): ErrorCode {
  if (error === ErrorCode.PRODUCER_FENCED) return ErrorCode.INVALID_PRODUCER_EPOCH
  const isUnsupported = error === ErrorCode.TRANSACTION_ABORTABLE && support === 'old'
  return isUnsupported ? ErrorCode.INVALID_TXN_STATE : error
}

function errorsOf(transaction: VerifiedTransaction, error: ErrorCode): VerificationErrors {
  return new Map(
    transaction.partitions.map(({ topic, partition }) => [
      topicPartitionKey(topic, partition),
      error,
    ]),
  )
}
