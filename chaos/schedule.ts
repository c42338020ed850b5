import { parseDurationMs } from '../src/base/duration.ts'
import { describeFault, describeTrigger } from './describe-fault.ts'
import { FaultInjector, type InjectorOptions } from './fault-injector.ts'
import type { FaultReport, ScenarioStep } from './report.ts'
import { formatMs } from './run-clock.ts'
import type { ScheduledFault } from './scenario.ts'
import type { Triggered } from './traffic.ts'

const TRIGGER_TIMEOUT = '10s'

/** A fault with its position in the seed's full schedule. */
export interface NumberedFault {
  readonly number: number
  readonly fault: ScheduledFault
}

export interface ScheduleOptions extends InjectorOptions {
  readonly log: (text: string, step: ScenarioStep) => void
  /** Whether the output already violates an expectation, which makes further faults pointless. */
  readonly hasViolation: (after: ScheduledFault) => Promise<boolean>
}

type OpenReport = { -readonly [Key in keyof FaultReport]: FaultReport[Key] }

export function emptyReport({ number, fault }: NumberedFault): OpenReport {
  const missed = 'the run ended first'
  return {
    number,
    description: describeFault(fault),
    firedMs: null,
    endedMs: null,
    broker: null,
    missed,
  }
}

/** Arms each fault at its time or after its predecessor, and fires it on its trigger. */
export class Schedule {
  readonly #options: ScheduleOptions
  readonly #injector: FaultInjector
  #isCutShort = false

  constructor(options: ScheduleOptions) {
    this.#options = options
    this.#injector = new FaultInjector(options)
  }

  /** Resolves when every fault has ended. Updates `reports`, which is parallel to `faults`. */
  async run(faults: readonly NumberedFault[], reports: readonly OpenReport[]): Promise<void> {
    const { clock } = this.#options
    const ends: Promise<void>[] = []
    let previous = Promise.resolve()
    for (const [index, report] of reports.entries()) {
      const { fault } = faults[index] as NumberedFault
      const armed = fault.at === undefined ? previous : clock.sleep(parseDurationMs(fault.at))
      const { promise: fired, resolve: onFired } = Promise.withResolvers<void>()
      const ended = armed.then(() => this.#runFault(fault, report, onFired))
      ends.push(ended)
      // A delay exists so that the next fault can happen while the request is held.
      previous = fault.fault === 'delay' ? Promise.race([fired, ended]) : ended
      previous.catch(() => undefined)
    }
    await Promise.all(ends)
  }

  async #runFault(fault: ScheduledFault, report: OpenReport, onFired: () => void): Promise<void> {
    const { clock, environment, feed, supervisor, log, hasViolation } = this.#options
    if (this.#isCutShort) return
    feed?.advance()
    const triggered = await this.#awaitTrigger(fault)
    if (typeof triggered === 'string') {
      report.missed = triggered
      return
    }
    const missed = await this.#injector.inject(fault, {
      number: report.number,
      held: triggered.held,
      log: (step, text, broker) => {
        if (report.firedMs === null) supervisor.onFault()
        report.firedMs ??= clock.nowMs()
        report.broker ??= broker ?? null
        report.missed = null
        if (step === 'undone') report.undoneMs = clock.nowMs()
        log(text, { kind: 'fault', fault: report.number, step, broker: report.broker })
        onFired()
      },
    })
    triggered.held?.release()
    report.missed = missed
    if (missed !== null) return
    report.endedMs = clock.nowMs()
    // Timed faults may overlap, and the output cannot be read while one of them is active.
    const isHealthy = environment.cluster.brokers.every(({ isResponsive }) => isResponsive)
    if (fault.at === undefined && isHealthy && (await hasViolation(fault))) this.#isCutShort = true
  }

  /** Returns the reason if the trigger did not occur. */
  async #awaitTrigger(fault: ScheduledFault): Promise<Triggered | string> {
    const { clock, traffic, feed, timeoutMs } = this.#options
    const trigger = describeTrigger(fault)
    if (trigger === null) return { held: null }
    const limitMs = parseDurationMs(fault.timeout ?? TRIGGER_TIMEOUT)
    const missed = `${trigger} did not occur within ${formatMs(limitMs)}`
    const armedMs = clock.nowMs()
    const triggered = await traffic.awaitTrigger(fault, limitMs)
    const isConsuming = (): boolean => feed === null || traffic.hasFetchedSince(armedMs)
    if (triggered !== null || fault.timeout !== undefined || isConsuming())
      return triggered ?? missed
    // The application is still recovering from an earlier fault, or it has stopped for good.
    if (await clock.until(timeoutMs, isConsuming)) {
      return (await traffic.awaitTrigger(fault, limitMs)) ?? missed
    }
    this.#isCutShort = true
    return missed
  }
}
