import { vi } from 'vitest'
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import {
  createConnector,
  failureOf,
  waitUntil,
  waitWhileRunning,
} from '../../support/fixture/connector-runs.ts'
import { collectionOf, countStreams, settingsFor, type Collection, type Mongo } from './database.ts'

export interface Setup extends Mongo {
  readonly k: Cluster
}

type Offset = Record<string, unknown>

/** The database `name` with the collection `c`, and its connector. Disposal deletes the connector. */
export class Capture implements AsyncDisposable {
  readonly name: string
  readonly collection: Collection
  readonly #setup: Setup

  constructor(setup: Setup, name: string) {
    this.#setup = setup
    this.name = name
    this.collection = collectionOf(setup, name, 'c')
  }

  /** Inserts documents with the IDs from `first` to `last`. */
  async insert(first: number, last = first) {
    const ids = Array.from({ length: last - first + 1 }, (_, index) => ({ _id: first + index }))
    await this.collection.insertMany(ids, { writeConcern: { w: 'majority' } })
  }

  start(more: ConnectorSettings = {}) {
    const settings = { ...settingsFor(this.#setup, this.name), ...more }
    return createConnector(this.#setup.k, this.name, settings)
  }

  whenStreaming() {
    const isStreaming = async () => (await countStreams(this.#setup, this.name)) > 0
    return waitWhileRunning(this.#setup.k, this.name, isStreaming)
  }

  /** Returns all records as `OP ID`, once `last` is among them. A tombstone's operation is `-`. */
  async changesUntil(last: string): Promise<string[]> {
    const { k } = this.#setup
    const changes: string[] = []
    let from = 0
    await waitWhileRunning(k, this.name, async () => {
      const records = await k.read(`${this.name}.${this.name}.c`, { from }).catch(() => [])
      for (const { key, value, offset } of records) {
        const op = value === null ? '-' : (JSON.parse(value) as { op: string }).op
        changes.push(`${op} ${(JSON.parse(key!) as { id: string }).id}`)
        from = offset + 1
      }
      return changes.includes(last)
    })
    return changes
  }

  failure() {
    return failureOf(this.#setup.k, this.name)
  }

  /** Waits for a committed offset that is accepted. */
  offset(accepts: (offset: Offset) => boolean = () => true): Promise<Offset> {
    const read = async () => {
      const { offsets } = (await this.#request('GET', 'offsets')) as {
        offsets: { offset: Offset }[]
      }
      return offsets.map(({ offset }) => offset).find(accepts)
    }
    return vi.waitUntil(read, { timeout: 60_000, interval: 50 })
  }

  async stop() {
    await this.#request('PUT', 'stop')
    await waitUntil(async () => (await this.#setup.k.connect.status(this.name)).tasks.length === 0)
  }

  async resume(offset?: Offset) {
    const offsets = [{ partition: { server_id: this.name }, offset }]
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
