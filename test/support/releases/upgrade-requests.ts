// Requests whose results changed in Kafka 4, for a real or a simulated connection.
import { writeBatch } from '../../../src/wire/batch-records.ts'
import { errorCodesIn } from '../../../src/wire/error-response.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { createTopicsApi } from '../../../src/wire/messages/19-create-topics.ts'
import { alterConfigsApi } from '../../../src/wire/messages/33-alter-configs.ts'
import { incrementalAlterConfigsApi } from '../../../src/wire/messages/44-incremental-alter-configs.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { CLOSED, type SaslClient } from '../client/sasl-client.ts'

export const TOPIC = 2
export const BROKER = 4
export const HOUR_MS = 3_600_000
export const MIN_ISR = 'min.insync.replicas'

export interface RawClient extends Pick<SaslClient, 'ask'> {
  /** The time of a simulation. */
  readonly wallMs?: () => number
}

/** Resolves to whether the broker accepted the request. */
export type Action = (client: RawClient) => Promise<boolean>

export function send<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): Action {
  return async (client) => {
    const response = await client.ask(api, version, body)
    return response !== CLOSED && errorCodesIn(api.response, response).length === 0
  }
}

export function create(name: string, value: string, version = 5): Action {
  const topic = { name: 'new', numPartitions: 1, replicationFactor: 1, configs: [{ name, value }] }
  return send(createTopicsApi, version, { topics: [topic], timeoutMs: 10_000 })
}

export function alter(
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): Action {
  const configs = [{ name, value, configOperation: value === null ? 1 : 0 }]
  return send(incrementalAlterConfigsApi, 1, {
    resources: [{ resourceType, resourceName, configs }],
  })
}

export function replaceDefaults(name: string, value: string): Action {
  const resource = { resourceType: BROKER, resourceName: '', configs: [{ name, value }] }
  return send(alterConfigsApi, 1, { resources: [resource] })
}

export function produce(name: string, aheadMs: number, acks = 1): Action {
  return (client) => {
    const timestampMs = (client.wallMs?.() ?? Date.now()) + aheadMs
    const records = writeBatch({
      timestampMs,
      records: [{ key: null, value: Buffer.from('v'), headers: [] }],
    })
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    return send(produceApi, 7, { acks, timeoutMs: 10_000, topicData })(client)
  }
}
