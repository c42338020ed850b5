import { ClientConnection } from '../../../src/client/network/connection.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Address, Network } from '../../../src/ports/network.ts'
import { produceApi, type ProduceRequest } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi, type FetchRequest } from '../../../src/wire/messages/01-fetch.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { alterClientQuotasApi } from '../../../src/wire/messages/49-alter-client-quotas.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'

const TIMEOUT_MS = 100_000

/** One connection that ignores throttle times, so that only the broker enforces them. */
export class QuotaClient {
  readonly connection: ClientConnection

  constructor(ports: { network: Network; clock: Clock }, address: Address, clientId: string) {
    const { network, clock } = ports
    this.connection = new ClientConnection({ network, clock, address, clientId })
  }

  ask<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): Promise<Res> {
    return new Promise((resolve, reject) => {
      this.connection.request(api, version, body, TIMEOUT_MS, (error, response) => {
        if (error === null) resolve(response!)
        else reject(error)
      })
    })
  }

  /** A null name is the default entity, and a null value removes the quota. */
  async setQuota(
    entity: Readonly<Record<string, string | null>>,
    values: Readonly<Record<string, number | null>>,
  ): Promise<void> {
    const entry = {
      entity: Object.entries(entity).map(([entityType, entityName]) => ({
        entityType,
        entityName,
      })),
      ops: Object.entries(values).map(([key, value]) => ({
        key,
        value: value ?? 0,
        remove: value === null,
      })),
    }
    const { entries } = await this.ask(alterClientQuotasApi, 1, { entries: [entry] })
    if (entries[0]!.errorCode !== 0) throw new Error(entries[0]!.errorMessage ?? 'rejected')
  }

  create(name: string, numPartitions: number, version = 7, validateOnly = false) {
    const topics = [{ name, numPartitions, replicationFactor: 1 }]
    return this.ask(createTopicsApi, version, { topics, timeoutMs: TIMEOUT_MS, validateOnly })
  }

  produce(topic: string, bytes: number) {
    return this.ask(produceApi, 9, produceBody(topic, bytes, 1))
  }

  fetch(topic: string, fetchOffset: number, more: Input<FetchRequest> = {}) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }]
    const topics = [{ topic, partitions }]
    return this.ask(fetchApi, 12, { maxBytes: 1_000_000, sessionEpoch: 0, topics, ...more })
  }
}

/** One record of this size for partition 0. */
export function produceBody(name: string, bytes: number, acks: number): Input<ProduceRequest> {
  const records = writeBatch({
    records: [{ key: null, value: Buffer.alloc(bytes) }],
    timestampMs: 0,
  })
  const topicData = [{ name, partitionData: [{ index: 0, records }] }]
  return { acks, timeoutMs: TIMEOUT_MS, topicData }
}
