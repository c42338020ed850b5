import type { MetadataImage } from '../../../broker/metadata/image.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import type { MetadataObserver, MetadataWatch } from './metadata-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * A new broker incarnation registers only after the previous one is fenced, and with a higher
 * epoch. The same incarnation keeps its epoch, and no two running nodes share an epoch.
 */
export class BrokerEpochsCheck implements StateCheck, MetadataObserver {
  readonly #metadata: MetadataWatch

  constructor(metadata: MetadataWatch) {
    this.#metadata = metadata
    metadata.observe(this)
  }

  onRecord(record: MetadataRecord, offset: number, image: MetadataImage): void {
    if (record.type !== 'RegisterBrokerRecord') return
    const { brokerId, brokerEpoch, incarnationId } = record.data
    const existing = image.brokers.get(brokerId)
    if (existing === undefined) return
    const { report } = this.#metadata
    const where = `broker ${brokerId}, registered at ${offset} with epoch ${brokerEpoch}`
    report.evaluated('one-broker-epoch')
    if (existing.incarnationId === incarnationId) {
      if (existing.epoch !== brokerEpoch) {
        report.violated(
          'one-broker-epoch',
          `${where}: the same incarnation had epoch ${existing.epoch}`,
        )
      }
      return
    }
    if (brokerEpoch <= existing.epoch) {
      report.violated(
        'one-broker-epoch',
        `${where}: the previous incarnation had epoch ${existing.epoch}`,
      )
    }
    if (!existing.isFenced) {
      report.violated(
        'one-broker-epoch',
        `${where}: the incarnation of epoch ${existing.epoch} is not fenced`,
      )
    }
  }

  atBarrier(): void {
    const { report, state } = this.#metadata
    if (!this.#metadata.isWithinBudget) return
    const owners = new Map<number, number>()
    for (const { nodeId, brokerEpoch } of state.nodes.values()) {
      if (brokerEpoch === -1) continue
      report.evaluated('one-broker-epoch')
      const other = owners.get(brokerEpoch)
      if (other !== undefined) {
        report.violated(
          'one-broker-epoch',
          `nodes ${other} and ${nodeId} both hold broker epoch ${brokerEpoch}`,
        )
      }
      owners.set(brokerEpoch, nodeId)
    }
  }
}
