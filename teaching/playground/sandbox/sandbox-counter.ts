import { textOf } from '../../../dashboard/frames/client-records.ts'
import {
  RecordCounter,
  type CountedRecord,
  type CounterOptions,
  type RecordSource,
} from '../../ledger/record-counter.ts'
import type { Frame } from '../../../dashboard/model/index.ts'
import { unpadCell, type SimBackend } from '../../../scenarios/simulator/index.ts'
import type { ConsumerRecord } from '../../../src/client/consumer/consumer-record.ts'
import { idOf } from './record-id.ts'
import { ScenarioRecords } from './scenario-records.ts'

const INCIDENT_SHOWN_MS = 20_000

export type PolledRecord = Pick<
  ConsumerRecord,
  'topic' | 'partition' | 'offset' | 'key' | 'value' | 'headers'
>

/** Counts the records of the sandbox's and the scenario's clients, after every simulated event. */
export class SandboxCounter extends RecordCounter {
  readonly #scenario: ScenarioRecords

  constructor(backend: SimBackend, heldBy: RecordSource['heldBy'], options: CounterOptions = {}) {
    super({ heldBy, identify: ({ topic }, record) => this.#idOf(topic, record) }, options)
    this.#scenario = new ScenarioRecords(backend, this)

    const { world, cluster } = backend
    world.onEvent((event) => this.logs.onEvent(event))
    world.afterStep((node) => {
      const view = node === null ? null : cluster.view(node)
      if (view !== null) this.logs.inspect(view)
      this.incidents.settle(backend.nowMs())
    })
  }

  /** Null for a record that is not counted, such as one of a scenario's source connector. */
  identify(record: PolledRecord): CountedRecord | null {
    const { topic, partition, offset } = record
    const id = this.#idOf(topic, record)
    return id === null ? null : { topic, partition, offset, id, ...textOf(record) }
  }

  /** Adds the incidents, and the records of the scenario's clients. */
  amend(frame: Frame): Frame {
    const incidents = this.incidents.statesFor(frame, INCIDENT_SHOWN_MS).map((incident) => ({
      ...incident,
      records: incident.records.map(unpadCell),
    }))
    const clients = frame.clients.map((client) => this.#scenario.complete(client))
    return { ...frame, clients, incidents }
  }

  #idOf(topic: string, record: Pick<PolledRecord, 'value' | 'headers'>): number | null {
    return idOf(record) ?? this.#scenario.idOf(topic, record.value)
  }
}
