// Counts the records that one injection of a fault affects.
import type { FaultStep, Witness } from '../report.ts'
import { isCustom, isInline } from '../scenario-fields.ts'
import type { ScheduledFault } from '../scenario.ts'
import { EVIDENCE_APIS } from '../watch/watched-apis.ts'
import type { HeldRequest } from '../watch/traffic.ts'
import { definitionOf } from './fault-table.ts'
import { BURST_RECORDS, type InjectorOptions } from './fault-context.ts'

/** The requests with which the application writes or commits records that it has received. */
const WORK_APIS = new Set<unknown>(EVIDENCE_APIS.filter((api) => api !== 'Fetch'))
/** The events of a broker in another process arrive a little later. */
const EVENT_DELAY_MS = 1000

export class WitnessCounter {
  readonly #options: InjectorOptions
  readonly #fault: ScheduledFault
  readonly #held: HeldRequest | null
  readonly #firstEvent: number
  #broker: number | null = null
  #inFlight = 0
  /** The injector's own count, which replaces all others. */
  #known: number | null = null
  /** The number of inputs when the fault began. */
  #inputs: number | null = null
  #writing: Promise<void> = Promise.resolve()

  constructor(options: InjectorOptions, fault: ScheduledFault, held: HeldRequest | null) {
    this.#options = options
    this.#fault = fault
    this.#held = held
    this.#firstEvent = options.history.events.length
  }

  add(records: number): void {
    this.#known = (this.#known ?? 0) + records
  }

  onStep(step: FaultStep, broker: number | undefined): void {
    const { source, progress, clock } = this.#options
    this.#broker = broker ?? null
    if (source === null || step !== 'injected') return

    this.#inFlight = Math.max(
      this.#inFlight,
      progress.countInFlight(source, { api: this.#held?.api }),
    )
    if (this.#inputs !== null || this.#isInstant()) return

    this.#inputs = source.items.length
    if (this.#inFlight > 0 || this.#known !== null || isCustom(this.#fault)) return
    this.#writing = source.burst(BURST_RECORDS).catch((error: unknown) => clock.abort(error))
  }

  /** Call this when the fault has ended. Returns null if the runner cannot see the records. */
  async finish(): Promise<Witness | null> {
    const { source, scenario, clock } = this.#options
    const fault = this.#fault
    const { witness: kind = 'in-flight' } = definitionOf(fault)
    if (kind === 'unreplicated') {
      const count = (): number => this.#countTruncated()
      await clock.until(EVENT_DELAY_MS, () => count() > 0)
      return { kind, records: count() }
    }

    if (source === null || isCustom(fault) || !isInline(scenario)) return null

    await this.#writing
    const arrived = this.#inputs === null ? 0 : source.items.length + source.offered - this.#inputs
    return { kind, records: this.#known ?? this.#inFlight + arrived }
  }

  /** A process exit affects only the records that the process holds. Other faults affect later input. */
  #isInstant(): boolean {
    const isAtWork = this.#held === null || WORK_APIS.has(this.#held.api)
    return definitionOf(this.#fault).endsProcess === true && isAtWork
  }

  /**
   * A broker that returns truncates the records that it alone had. The runner writes its input again,
   * so that does not test a producer of the application.
   */
  #countTruncated(): number {
    const { history, outputs, feed } = this.#options
    const isTested = (topic: string): boolean =>
      topic === feed?.topic
        ? outputs.targets.every(({ isSink }) => isSink)
        : !topic.startsWith('__')

    return history.events
      .slice(this.#firstEvent)
      .filter((entry) => entry.kind === 'log')
      .filter(({ topic, truncated }) => truncated?.broker === this.#broker && isTested(topic))
      .reduce((sum, { truncated }) => sum + (truncated?.records ?? 0), 0)
  }
}
