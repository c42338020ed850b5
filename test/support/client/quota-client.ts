import type { Address, Connection, Network } from '../../../src/ports/network.ts'
import { FrameDecoder } from '../../../src/wire/frame.ts'
import { produceApi, type ProduceRequest } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi, type FetchRequest } from '../../../src/wire/messages/01-fetch.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { alterClientQuotasApi } from '../../../src/wire/messages/49-alter-client-quotas.ts'
import { writeBatch } from '../../../src/wire/record-batch.ts'
import { decodeResponse, encodeRequest } from '../../../src/wire/request.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'

const TIMEOUT_MS = 100_000

/** One connection that ignores throttle times, so that only the broker enforces them. */
export class QuotaClient {
  isClosed = false
  readonly #connection: Connection
  readonly #clientId: string
  /** Each callback receives its response frame, or null if the connection closes first. */
  readonly #pending: ((frame: Buffer | null) => void)[] = []

  constructor({ network }: { network: Network }, address: Address, clientId: string) {
    const decoder = new FrameDecoder(10_000_000, (frame) => this.#pending.shift()!(frame))
    this.#clientId = clientId
    this.#connection = network.connect(address, {
      onData: (bytes) => decoder.push(bytes),
      onClose: () => {
        this.isClosed = true
        for (const done of this.#pending.splice(0)) done(null)
      },
    })
  }

  /** Omit `done` if the request has no response. */
  send<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done?: (response: Res | null) => void,
  ): void {
    if (done) this.#pending.push((frame) => done(frame && decodeResponse(api, version, frame).body))
    this.#connection.write(encodeRequest(api, version, 0, this.#clientId, body))
  }

  ask<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): Promise<Res> {
    return new Promise((resolve, reject) => {
      this.send(api, version, body, (response) => {
        if (response === null) reject(new Error(`The connection closed during ${api.name}`))
        else resolve(response)
      })
    })
  }

  close(): void {
    this.#connection.close()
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
