import type { SimBackend } from '../../../scenarios/simulator/cluster/sim-backend.ts'
import type { HistoryEntry } from '../../../scenarios/simulator/history/history.ts'
import { decodePayload } from '../../../scenarios/simulator/history/payload.ts'
import { actorOf } from '../../../scenarios/simulator/history/process-name.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { RecordLedger } from './record-ledger.ts'

/** How long a broker gets to append a record that it has read from the network. */
const APPEND_MS = 100

/** A record that was sent with acks=0, and that may still arrive. */
interface OneWay {
  readonly id: number
  readonly client: string
  /** When its client first had no unread data in the network. */
  readAtMs: number
}

/** Enters the sends in a scenario's history into the ledger. Their values are unique within a run. */
export class ScenarioRecords {
  readonly #backend: SimBackend
  readonly #ledger: RecordLedger
  /** By topic and value. The end of the scenario bounds it. */
  readonly #ids = new Map<string, Map<string, number>>()
  #oneWay: OneWay[] = []

  /** `onTopic` is called before the first record of a topic is sent. */
  constructor(backend: SimBackend, ledger: RecordLedger, onTopic: (topic: string) => void) {
    this.#backend = backend
    this.#ledger = ledger
    backend.history.onEntry((entry) => this.#onEntry(entry, onTopic))
    backend.world.afterStep(() => {
      if (this.#oneWay.length > 0) this.#checkOneWay()
    })
  }

  /** Null if no producer of the scenario has sent the value. */
  idOf(topic: string, value: Buffer | null): number | null {
    return this.#ids.get(topic)?.get(decodePayload(value)) ?? null
  }

  #onEntry({ kind, operation, process }: HistoryEntry, onTopic: (topic: string) => void): void {
    // A probe is a request that a correct producer would never send.
    if (operation.op !== 'send' || operation.expects !== undefined) return
    const { topic, value, acks } = operation
    if (!this.#ids.has(topic)) onTopic(topic)
    const ids = getOrInsert(this.#ids, topic, () => new Map<string, number>())
    const id = getOrInsert(ids, value, () => this.#ledger.nextId())
    if (kind === 'invoke') return
    if (kind !== 'ok') return this.#ledger.fail()
    this.#ledger.acknowledge(id, acks === 0)
    if (acks === 0) this.#oneWay.push({ id, client: actorOf(process), readAtMs: Infinity })
  }

  /** This schedules no event, because the scenario's trace must stay the same. */
  #checkOneWay(): void {
    const nowMs = this.#backend.nowMs()
    const { network } = this.#backend.world
    const isBusy = new Map<string, boolean>()
    this.#oneWay = this.#oneWay.filter((send) => {
      const { client } = send
      if (send.readAtMs === Infinity) {
        if (!getOrInsert(isBusy, client, () => network.hasUnreadDataFrom(client)))
          send.readAtMs = nowMs
      }
      const isSettled = nowMs - send.readAtMs >= APPEND_MS
      if (isSettled) this.#ledger.acknowledge(send.id)
      return !isSettled
    })
  }
}
