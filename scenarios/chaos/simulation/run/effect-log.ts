import { relative } from 'node:path'
import type { SourceLine } from '../../../sandbox/runtime.ts'
import type { Recorder } from '../../history/recorder.ts'
import { describeEffect, isLocal, signatureOf, type Effect, type FaultPoint } from '../effect.ts'
import type { Driver } from './driver.ts'
import type { ProcessIncarnation } from './incarnation.ts'
import { PROCEED, type Action, type Fate } from './tapped-connection.ts'

/** An effect at the moment before it happens. */
export interface Occurrence {
  readonly point: FaultPoint
  readonly sender: ProcessIncarnation
  /** The source line, such as `billing.ts:41`. Only the run that explains a result has it. */
  readonly site: string | undefined
  /** Clauses about this effect, and about the previous write of its process. */
  readonly text: string
  readonly previous: string | undefined
}

/** Numbers the effects of a run, and lets the faults decide their fate. */
export class EffectLog {
  /** The effects until `close`, without the reads that only repeat an earlier one. */
  readonly points: FaultPoint[] = []
  /** The number of effects until `close`. */
  count = 0
  /** The first write of each signature until `close`. */
  readonly writes = new Map<string, Effect>()
  decide: (occurrence: Occurrence) => Fate = () => PROCEED
  lastWriteMs = 0
  readonly #driver: Driver
  readonly #history: Recorder
  readonly #directory: string | null
  readonly #readsSinceWrite = new Set<string>()
  readonly #ordinals = new Map<string, number>()
  readonly #logs = new Set<string>()
  readonly #lastWrites = new Map<ProcessIncarnation, string>()
  #isOpen = true
  #isIdle = false

  /** Source lines are relative to `directory`. Null leaves them out. */
  constructor(driver: Driver, history: Recorder, directory: string | null) {
    this.#driver = driver
    this.#history = history
    this.#directory = directory
  }

  /** From now on, only a write with a new signature is a point. */
  becomeIdle(): void {
    this.#isIdle = true
  }

  /** No fault fires after this. */
  close(): void {
    this.#isOpen = false
  }

  /** `channel` identifies the connection. */
  add(
    sender: ProcessIncarnation,
    action: Action,
    channel = 0,
  ): { fate: Fate; site: string | undefined } {
    const { effect, data } = action
    const site = this.#findSite(sender)
    const text = `${site ?? 'the service'} ${action.text ?? describeEffect(effect)}`

    if (isLocal(effect)) this.#driver.trace('service.effect', `${effect.summary} ${data}`)
    if (effect.api !== undefined) sender.sentMs.set(effect.api, this.#driver.clock.nowMs())
    if (effect.isWrite) this.lastWriteMs = this.#driver.clock.nowMs()

    const signature = signatureOf(effect)
    const previous = this.#lastWrites.get(sender)
    const point = this.#isOpen ? this.#number(action, signature, channel, site) : null
    const fate = point === null ? PROCEED : this.decide({ point, sender, site, text, previous })
    const takesPlace =
      sender.process.isAlive && (fate.kind === 'proceed' || fate.kind === 'lose-response')

    if (takesPlace && effect.isWrite) this.#lastWrites.set(sender, text)
    if (takesPlace && effect.kind !== 'request' && effect.isLog !== true) {
      this.#history.add({
        kind: 'effect',
        medium: effect.kind,
        signature,
        site,
        isWrite: effect.isWrite,
        description: text.replace(/^the /, 'The '),
        data: `${effect.summary} ${data}`,
      })
    }

    return { fate, site }
  }

  #number(
    { effect, data }: Action,
    signature: string,
    channel: number,
    site: string | undefined,
  ): FaultPoint {
    const ordinal = (this.#ordinals.get(signature) ?? 0) + 1
    this.#ordinals.set(signature, ordinal)
    this.count += 1

    const point = { ...effect, number: this.count, ordinal, site }
    const key = `${channel} ${effect.summary} ${data}`

    if (this.#logs.has(effect.summary) && effect.isLog === true) return point
    if (effect.isLog === true) this.#logs.add(effect.summary)

    const isNewWrite = effect.isWrite && !this.writes.has(signature)
    if (isNewWrite) this.writes.set(signature, effect)
    if (this.#isIdle ? isNewWrite : !this.#readsSinceWrite.has(key)) this.points.push(point)

    if (effect.isWrite) this.#readsSinceWrite.clear()
    else this.#readsSinceWrite.add(key)

    return point
  }

  #findSite({ process }: ProcessIncarnation): string | undefined {
    if (this.#directory === null) return undefined

    const site = process.callSite()
    return site === null ? undefined : formatSite(site, this.#directory)
  }
}

/** Returns a text such as `kafka.js:14 (called from billing.js:41)`. */
export function formatSite({ file, line, callers = [] }: SourceLine, directory: string): string {
  const site = `${relative(directory, file)}:${line}`
  const others = callers.map((caller) => formatSite(caller, directory))
  return others.length === 0 ? site : `${site} (called from ${others.join(', ')})`
}
