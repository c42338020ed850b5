import { expect } from 'vitest'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { startCluster, type Cluster, type ConnectorSettings } from '../../../fixture/index.ts'
import { parseExactJson } from '../../../src/base/exact-json.ts'
import {
  createConnector,
  failureOf,
  waitWhileRunning,
} from '../../support/fixture/connector-runs.ts'
import { runSql, settingsFor } from './database.ts'

export interface Setup {
  readonly server: ExternalServer
  readonly k: Cluster
}

type Row = Readonly<Record<string, unknown>>

/** Integers above 2^53 are `bigint`. */
export interface ChangeEvent {
  readonly op: string
  readonly before: Row | null
  readonly after: Row | null
  readonly source: Row
  readonly transaction: Row | null
}

export function startConnectCluster(properties: ConnectorSettings = {}): Promise<Cluster> {
  const worker = {
    'offset.flush.interval.ms': 100,
    'session.timeout.ms': 1500,
    'heartbeat.interval.ms': 300,
    'key.converter.schemas.enable': false,
    'value.converter.schemas.enable': false,
    ...properties,
  }
  return startCluster({
    properties: {
      'auto.create.topics.enable': true,
      'group.min.session.timeout.ms': 100,
      'group.initial.rebalance.delay.ms': 0,
    },
    connect: { properties: worker },
    requestLog: false,
  })
}

/** A database, and a connector of the same name. Disposal deletes the connector. */
export class Capture implements AsyncDisposable {
  readonly name: string
  readonly #setup: Setup

  private constructor(setup: Setup, name: string) {
    this.#setup = setup
    this.name = name
  }

  /** Creates the database, runs `sql` in it, and then creates the connector. */
  static async start(setup: Setup, name: string, sql: string, more: ConnectorSettings = {}) {
    const capture = new Capture(setup, name)
    await runSql(setup.server, `CREATE DATABASE ${name}; USE ${name}; ${sql}`)
    await capture.configure(more)
    return capture
  }

  configure(more: ConnectorSettings) {
    const { k, server } = this.#setup
    return createConnector(k, this.name, { ...settingsFor(server, this.name), ...more })
  }

  sql(sql: string) {
    return runSql(this.#setup.server, `USE ${this.name}; ${sql}`)
  }

  /** Waits for at least `count` records of a table. A tombstone is null. */
  async events(table: string, count: number) {
    return await this.eventsUntil(table, (events) => events.length >= count)
  }

  async eventsUntil(table: string, isDone: (events: (ChangeEvent | null)[]) => boolean) {
    const { k } = this.#setup
    const events: (ChangeEvent | null)[] = []
    let from = 0
    await waitWhileRunning(k, this.name, async () => {
      const topic = `${this.name}.${this.name}.${table}`
      for (const { value, offset } of await k.read(topic, { from }).catch(() => [])) {
        events.push(value === null ? null : (parseExactJson(value) as unknown as ChangeEvent))
        from = offset + 1
      }
      return isDone(events)
    })
    return events
  }

  async rows(table: string, count: number) {
    return (await this.events(table, count)).map((event) => event?.after)
  }

  failure() {
    return failureOf(this.#setup.k, this.name)
  }

  /** Stops the connector, and returns its committed offset. */
  async stop() {
    await this.#request('PUT', 'stop')
    await expect.poll(async () => (await this.#setup.k.connect.status(this.name)).tasks).toEqual([])
    return (await this.offset())!
  }

  async offset() {
    const { offsets } = (await this.#request('GET', 'offsets')) as { offsets: { offset: Row }[] }
    return offsets[0]?.offset
  }

  async resume(offset?: Row) {
    const offsets = [{ partition: { server: this.name }, offset }]
    if (offset !== undefined) await this.#request('PATCH', 'offsets', { offsets })
    await this.#request('PUT', 'resume')
  }

  async [Symbol.asyncDispose]() {
    await this.#setup.k.connect.remove(this.name)
  }

  #request(method: string, path: string, body?: unknown) {
    return this.#setup.k.connect.request(method, `connectors/${this.name}/${path}`, body)
  }
}
