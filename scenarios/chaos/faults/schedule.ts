import { parseDurationMs } from '../../../src/base/duration.ts'
import { describeFault, describeTrigger } from './describe-fault.ts'
import { FaultInjector } from './fault-injector.ts'
import { profileOf } from '../app-profile.ts'
import { FAULT_KINDS } from './fault-kinds.ts'
import { DEFAULT_MS, TRIGGER_TIMEOUT_MS, type Firing, type InjectorOptions } from './firing.ts'
import { killIfAhead } from './kill-if-ahead.ts'
import { saveLeaders } from './replica-sizes.ts'
import type { FaultReport, FaultStep, ScenarioStep } from '../report.ts'
import { formatMs } from '../run-clock.ts'
import { actsOnApp, actsOnWorkers, connectorAppOf, requestsOf } from '../scenario-fields.ts'
import type { ScheduledFault } from '../scenario.ts'
import type { Triggered } from '../watch/traffic.ts'

/** Limits the time that a fault for every topic takes. */
const MAX_TOPICS = 10

/** A fault with its position in the seed's full schedule. */
export interface NumberedFault {
  readonly number: number
  /** Faults that overlap have the same step. */
  readonly step: number
  readonly fault: ScheduledFault
}

export interface ScheduleOptions extends InjectorOptions {
  readonly log: (text: string, step: ScenarioStep) => void
  /** Whether there is already a violation, which makes further faults pointless. */
  readonly hasViolation: (after: readonly ScheduledFault[]) => Promise<boolean>
}

type OpenReport = { -readonly [Key in keyof FaultReport]: FaultReport[Key] }

type OpenFault = NumberedFault & { readonly report: OpenReport }

export function numberFaults(schedule: readonly ScheduledFault[]): readonly NumberedFault[] {
  let step = 0
  return schedule.map((fault, index) => {
    if (schedule[index - 1]?.overlaps !== true) step += 1
    return { fault, number: index + 1, step }
  })
}

/** Whether the runner follows the application's progress between these faults. */
export function hasKinds(faults: readonly NumberedFault[]): boolean {
  return faults.some(({ fault }) => fault.kind !== undefined)
}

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
  readonly #startedMs: number
  /** The faults that have ended since the last check. */
  readonly #unchecked: OpenFault[] = []
  /** The faults that waited in vain for the application, which may therefore have stalled. */
  readonly #expired = new Set<OpenReport>()
  #restoreLeaders: (() => Promise<void>) | undefined
  #isCutShort = false

  constructor(options: ScheduleOptions) {
    this.#options = options
    this.#injector = new FaultInjector(options)
    this.#startedMs = options.clock.nowMs()
  }

  /** Resolves when every fault has ended. Updates `reports`, which is parallel to `faults`. */
  async run(faults: readonly NumberedFault[], reports: readonly OpenReport[]): Promise<void> {
    const { clock, environment } = this.#options
    const all = faults.map((each, index) => ({ ...each, report: reports[index] as OpenReport }))
    const standing = all.filter(({ fault }) => fault.fault === 'kill-if-ahead')
    const others = all.filter((each) => !standing.includes(each))
    const ends: Promise<void>[] = []
    let previous = Promise.resolve()
    const steps = [...Map.groupBy(others, ({ step }) => step).values()]
    if (steps.some(hitsBrokers)) this.#restoreLeaders = await saveLeaders(environment.cluster)
    for (const [index, members] of steps.entries()) {
      const waits = members.map(({ fault, report }) => {
        const armed = fault.at === undefined ? previous : clock.sleep(parseDurationMs(fault.at))
        const { promise: fired, resolve: onFired } = Promise.withResolvers<void>()
        const ended = armed.then(() => this.#runFault(fault, report, onFired))
        ends.push(ended)
        // A delay exists so that the next fault can happen while the request is held.
        return fault.fault === 'delay' ? Promise.race([fired, ended]) : ended
      })
      previous = Promise.all(waits).then(() => this.#afterStep(members, steps[index + 1] ?? []))
      ends.push(previous)
    }
    const rest = Promise.all(ends)
    const watches = standing.map(async ({ fault, report }) => {
      const until = others.length > 0 ? rest : clock.sleep(timeoutOf(fault))
      const firing = this.#firingOf(fault, report, null)
      const onKilled = (): void => void (report.endedMs = clock.nowMs())
      const { app, workers } = this.#injector
      const victim = connectorAppOf(this.#options.scenario) === null ? app : workers
      report.missed = await killIfAhead(this.#options, victim, firing, {
        until,
        onKilled,
      })
    })
    await Promise.all([rest, ...watches])
  }

  async #afterStep(members: readonly OpenFault[], next: readonly OpenFault[]): Promise<void> {
    const { environment, hasViolation } = this.#options
    const due = members.filter(
      ({ fault, report }) =>
        (report.firedMs !== null || (fault.kind !== undefined && this.#expired.has(report))) &&
        fault.at === undefined &&
        fault.fault !== 'delay',
    )
    // Timed faults may overlap, and the output cannot be read while one of them is active.
    const isHealthy = environment.cluster.brokers.every(({ isResponsive }) => isResponsive)
    if (this.#isCutShort || !isHealthy) return
    this.#unchecked.push(...due)
    if (hitsBrokers(members)) {
      // As with `auto.leader.rebalance.enable`. A failure to move a leader must not end the run.
      await this.#restoreLeaders?.().catch(() => undefined)
      // Only a restart of the application could hide a stall, so the check can wait for the next step.
      if (hitsBrokers(next) && due.every(({ report }) => report.firedMs !== null)) return
    }
    const faults = this.#unchecked.splice(0).map(({ fault }) => fault)
    if (faults.length > 0 && (await hasViolation(faults))) this.#isCutShort = true
  }

  async #runFault(fault: ScheduledFault, report: OpenReport, onFired: () => void): Promise<void> {
    const { clock, source, traffic } = this.#options
    if (this.#isCutShort) return
    source?.advance()
    const armedMs = clock.nowMs()
    const topics = topicsOf(fault, [...traffic.written].slice(0, MAX_TOPICS))
    let missed: string | null = 'the application wrote to no topic'
    const skipped: string[] = []
    for (const topic of topics) {
      const aimed = { ...fault, topic }
      let triggered = await this.#awaitTrigger(aimed)
      if (typeof triggered === 'string' && (await this.#firesAnyway(fault)))
        triggered = { held: null }
      if (typeof triggered === 'string') missed = triggered
      else {
        missed = await this.#injector.inject(
          aimed,
          this.#firingOf(fault, report, triggered.held, onFired),
        )
        triggered.held?.release()
      }
      if (missed !== null) skipped.push(missed)
    }
    report.missed = report.firedMs === null ? missed : null
    if (report.firedMs === null) {
      if (clock.nowMs() - armedMs > Math.min(DEFAULT_MS, timeoutOf(fault) / 2))
        this.#expired.add(report)
      return
    }
    report.endedMs = clock.nowMs()
    for (const reason of skipped)
      this.#options.warn(`Fault ${report.number} missed a topic: ${reason}`)
  }

  /** An application that commits rarely or never must still be killed, unless that would hide a stall. */
  async #firesAnyway(fault: ScheduledFault): Promise<boolean> {
    if (fault.kind === undefined || fault.optional !== true) return false
    if (!actsOnApp(fault) && !actsOnWorkers(fault)) return false
    return (await this.#options.catchUp?.wait()) === null
  }

  #firingOf(
    fault: ScheduledFault,
    report: OpenReport,
    held: Triggered['held'],
    onFired?: () => void,
  ): Firing {
    const { scenario, clock, supervisor, progress, source, log } = this.#options
    // An outage also affects the records that arrive while it lasts.
    const affects = (step: FaultStep): boolean => step === 'injected' || !actsOnWorkers(fault)
    return {
      number: report.number,
      held,
      log: (step, text, broker) => {
        if (report.firedMs === null) supervisor.onFault()
        report.firedMs ??= clock.nowMs()
        report.broker ??= broker ?? null
        report.missed = null
        if (profileOf(scenario).needsRecordsInFlight && source !== null && affects(step)) {
          const count = progress.countInFlight(source.items, held?.api)
          report.inFlight = Math.max(report.inFlight ?? 0, count)
        }
        if (step === 'undone') report.undoneMs = clock.nowMs()
        log(text, { kind: 'fault', fault: report.number, step, broker: report.broker })
        onFired?.()
      },
    }
  }

  /** Returns the reason if the trigger did not occur. */
  async #awaitTrigger(fault: ScheduledFault): Promise<Triggered | string> {
    const { clock, traffic, feed, timeoutMs } = this.#options
    const trigger = describeTrigger(fault)
    const needed =
      trigger === null && fault.fault === 'error' ? [fault.api].flat() : requestsOf(fault)
    const isOverdue = clock.nowMs() - this.#startedMs > TRIGGER_TIMEOUT_MS
    if (fault.kind !== undefined && needed.length > 0 && isOverdue && !traffic.hasSeen(needed)) {
      return `the application sent no ${needed.join(' or ')} request`
    }
    if (trigger === null) return { held: null }
    const limitMs = timeoutOf(fault)
    const missed = `${trigger} did not occur within ${formatMs(limitMs)}`
    const armedMs = clock.nowMs()
    const triggered = await traffic.awaitTrigger(fault, limitMs)
    const isConsuming = (): boolean => feed === null || traffic.lastFetchMs >= armedMs
    if (triggered !== null || (fault.timeout ?? fault.kind) !== undefined || isConsuming())
      return triggered ?? missed
    // The application is still recovering from an earlier fault, or it has stopped for good.
    if (await clock.until(timeoutMs, isConsuming)) {
      return (await traffic.awaitTrigger(fault, limitMs)) ?? missed
    }
    this.#isCutShort = true
    return missed
  }
}

function timeoutOf({ timeout = TRIGGER_TIMEOUT_MS }: ScheduledFault): number {
  return parseDurationMs(timeout)
}

function hitsBrokers(step: readonly NumberedFault[]): boolean {
  return step.some(({ fault: { kind = '' } }) =>
    ['broker', 'network'].includes(FAULT_KINDS[kind]?.class ?? ''),
  )
}

/** An error also hits all topics at once, including a dead letter topic that only it brings into use. */
function topicsOf(
  { fault, topic }: ScheduledFault,
  written: readonly string[],
): readonly (string | undefined)[] {
  if (topic !== '*') return [topic]
  if (fault !== 'error' || written.length === 0) return written
  return written.length === 1 ? [undefined] : [...written, undefined]
}
