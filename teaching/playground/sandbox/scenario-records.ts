import {
  ReceivedRecords,
  textOf,
  WaitingRecords,
} from '../../../dashboard/frames/client-records.ts'
import type { CountedRecord, RecordCounter } from '../../ledger/record-counter.ts'
import type { ClientState } from '../../../failures/history/traffic.ts'
import {
  actorOf,
  decodePayload,
  type HistoryEntry,
  type SendOperation,
  type SimBackend,
} from '../../../scenarios/simulator/index.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** How long a broker gets to append a record that it has read from the network. */
const APPEND_MS = 100

/** A record that was sent with acks=0, and that may still arrive. */
interface OneWay {
  readonly record: CountedRecord
  readonly client: string
  /** When its client first had no unread data in the network. */
  readAtMs: number
}

/** Enters the sends in a scenario's history into the ledger. Their values are unique within a run. */
export class ScenarioRecords {
  readonly #backend: SimBackend
  readonly #counter: RecordCounter
  /** By topic and value. The end of the scenario bounds it. */
  readonly #ids = new Map<string, Map<string, number>>()
  /** By client. */
  readonly #waiting = new Map<string, WaitingRecords>()
  readonly #received = new Map<string, ReceivedRecords>()
  /** Ends the wait of each pending send, by the index of its invocation. */
  readonly #pending = new Map<number, () => void>()
  #oneWay: OneWay[] = []

  constructor(backend: SimBackend, counter: RecordCounter) {
    this.#backend = backend
    this.#counter = counter
    backend.history.onEntry((entry) => this.#onEntry(entry))
    backend.world.afterStep(() => {
      if (this.#oneWay.length > 0) this.#checkOneWay()
    })
  }

  /** Null if no producer of the scenario has sent the value. */
  idOf(topic: string, value: Buffer | null): number | null {
    return this.#ids.get(topic)?.get(decodePayload(value)) ?? null
  }

  /** Adds the waiting and received records that the history has for the client. */
  complete(client: ClientState): ClientState {
    const waiting = this.#waiting.get(client.id)?.state
    const received = this.#received.get(client.id)?.state
    return { ...client, ...(waiting && { waiting }), ...(received && { received }) }
  }

  #onEntry(entry: HistoryEntry): void {
    const { kind, operation, process } = entry

    // A probe is a request that a correct producer would never send.
    if (operation.op === 'send' && operation.expects === undefined) this.#onSend(entry, operation)

    if (operation.op === 'poll' && kind === 'ok') {
      const { topic, partition, records = [] } = operation
      const received = getOrInsert(this.#received, actorOf(process), () => new ReceivedRecords())
      received.add(records.map((record) => ({ ...record, topic, partition })))
    }
  }

  #onSend({ kind, process, of }: HistoryEntry, send: SendOperation): void {
    const { topic, partition, offset = -1, value, acks } = send
    const { ledger, logs } = this.#counter
    const client = actorOf(process)

    logs.follow(topic)
    const ids = getOrInsert(this.#ids, topic, () => new Map<string, number>())
    const id = getOrInsert(ids, value, () => ledger.nextId(client))

    if (kind === 'invoke') {
      const waiting = getOrInsert(this.#waiting, client, () => new WaitingRecords())
      this.#pending.set(of, waiting.add(send))
      return
    }

    this.#pending.get(of)?.()
    this.#pending.delete(of)
    if (kind !== 'ok') return ledger.fail()

    const record = { topic, partition, offset, id, ...textOf(send) }
    this.#counter.acknowledge(record, acks)
    if (acks === 0) this.#oneWay.push({ record, client, readAtMs: Infinity })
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
      if (isSettled) this.#counter.endTransit(send.record)
      return !isSettled
    })
  }
}
