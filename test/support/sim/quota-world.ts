import type { NodeEvent } from '../../../src/ports/events.ts'
import { incrementalAlterConfigsApi } from '../../../src/wire/messages/44-incremental-alter-configs.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { QuotaClient } from '../client/quota-client.ts'
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts'
import { settle } from './sim-promise.ts'

export const OUTSIDE_PORT = 9094
const SET = 0
const DELETE = 1

/** A simulated cluster with a second listener, OUTSIDE, and clients that ignore throttle times. */
export class QuotaWorld {
  readonly cluster: SimCluster
  #admin: QuotaClient | null = null

  constructor(options: Partial<SimClusterOptions> = {}) {
    this.cluster = new SimCluster({
      seed: 1,
      brokers: 1,
      ...options,
      listeners: { OUTSIDE: OUTSIDE_PORT },
      properties: {
        'listener.security.protocol.map':
          'PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT',
        ...options.properties,
      },
    })
    if (!this.cluster.waitReady()) throw new Error('The cluster did not start')
  }

  /** Connects on first use, because it counts towards the connection limits. */
  get admin(): QuotaClient {
    return (this.#admin ??= this.client('admin', 9092, 'admin'))
  }

  get nowMs(): number {
    return this.cluster.world.scheduler.nowUs / 1000
  }

  client(clientId: string, port = OUTSIDE_PORT, host = 'client'): QuotaClient {
    return new QuotaClient(this.cluster.world.node(host).ports, { host: 'b1', port }, clientId)
  }

  run(ms: number): void {
    this.cluster.world.runFor(ms)
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return settle(this.cluster.world, promise)
  }

  /** Also gives every node the time to apply the change. */
  async apply(change: Promise<unknown>): Promise<void> {
    await this.settle(change)
    this.run(600)
  }

  /** A null value removes the config. */
  configure(
    type: 'topic' | 'broker',
    resourceName: string,
    values: Readonly<Record<string, string | null>>,
  ): Promise<void> {
    const configs = Object.entries(values).map(([name, value]) => ({
      name,
      value,
      configOperation: value === null ? DELETE : SET,
    }))
    const resources = [{ resourceType: type === 'topic' ? 2 : 4, resourceName, configs }]
    const altered = this.admin.ask(incrementalAlterConfigsApi, 1, { resources })
    return this.apply(
      altered.then(({ responses: [result] }) => {
        if (result!.errorCode !== 0) throw new Error(result!.errorMessage ?? 'rejected')
      }),
    )
  }

  /** Sends one request and runs briefly. The returned object follows the request's state. */
  probe(client: QuotaClient): { state: 'waiting' | 'served' | 'closed' } {
    const probe: ReturnType<QuotaWorld['probe']> = { state: 'waiting' }
    client.send(metadataApi, 12, { topics: [] }, (response) => {
      probe.state = response === null ? 'closed' : 'served'
    })
    this.run(20)
    return probe
  }

  fieldsOf(kind: string): readonly NodeEvent['fields'][] {
    return this.cluster.events.filter((event) => event.kind === kind).map(({ fields }) => fields)
  }
}
