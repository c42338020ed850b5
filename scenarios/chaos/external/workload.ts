import { expected } from '../../simulator/plan/schema.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { within, type WaitLimits } from '../../../src/real/until.ts'
import { quote } from '../record-id.ts'
import { formatMs } from '../format-ms.ts'
import type { HookCommand, Workload, WorkloadItem } from './external-types.ts'
import { HookProcess, type HookContext } from './hook-command.ts'
import { findIdProblem, hookError, LineParser, OutputLimits, type SinkRow } from './hook-output.ts'
import { checkWorkloadUrl, sendRequest, StatusError } from './http-workload.ts'

const MAX_CALLS = 32
const PROBLEM_CHARS = 300

export interface OpenWorkload {
  readonly isBusy: boolean
  /** The last HTTP status that rejected an offer. */
  readonly lastStatus?: number
  /** Why the latest offer was not accepted. For a command, it is the end of its standard error. */
  readonly lastProblem: string | null
  offer(id: string): void
  /** Waits for the results of all offers. Rejects after the timeout, or if a command fails. */
  finish(): Promise<void>
  /** Abandons the offers in progress. No event follows. It is safe to call twice. */
  close(): Promise<void>
}

export interface WorkloadEvents {
  /** The `PORT` of each running instance. It is never empty. */
  readonly ports: () => readonly number[]
  /** `assignedId` equals `id` unless the service assigned another. */
  readonly onAccepted: (id: string, assignedId: string) => void
  /** The workload itself is faulty. It is called at most once. */
  readonly onError: (error: unknown) => void
}

export function openWorkload(
  workload: Workload,
  context: HookContext,
  events: WorkloadEvents,
): OpenWorkload {
  if (typeof workload === 'function') {
    const call: Call = (item) => workload(item, context.run())
    return new CallWorkload('the workload function', call, context, events)
  }
  if ('command' in workload) return new CommandWorkload(workload, context, events)
  checkWorkloadUrl(workload.url)
  return new CallWorkload('the HTTP workload', sendRequest.bind(null, workload), context, events)
}

type Call = (item: WorkloadItem, closed: AbortSignal) => unknown
type CallLimits = WaitLimits & { readonly signal: AbortSignal }

/** Makes one call for each ID. */
export class CallWorkload implements OpenWorkload {
  lastProblem: string | null = null
  lastStatus?: number
  readonly #name: string
  readonly #call: Call
  readonly #context: CallLimits
  readonly #events: WorkloadEvents
  readonly #closed = new AbortController()
  readonly #signal: AbortSignal
  readonly #pending = new Set<Promise<void>>()
  #turn = 0

  constructor(name: string, call: Call, context: CallLimits, events: WorkloadEvents) {
    this.#name = name
    this.#call = call
    this.#context = context
    this.#events = events
    this.#signal = AbortSignal.any([context.signal, this.#closed.signal])
  }

  get isBusy(): boolean {
    return this.#pending.size >= MAX_CALLS
  }

  offer(id: string): void {
    if (this.#signal.aborted) return
    const ports = this.#events.ports()
    const pending = this.#send({ id, port: ports[this.#turn++ % ports.length] ?? 0 })
      .catch((error: unknown) => {
        if (this.#signal.aborted) return
        this.#closed.abort(error)
        this.#events.onError(error)
      })
      .finally(() => this.#pending.delete(pending))
    this.#pending.add(pending)
  }

  async finish(): Promise<void> {
    const { timeoutMs, clock } = this.#context
    const limits = { timeoutMs, clock, signal: this.#signal }
    if ((await within(limits, Promise.all(this.#pending))) !== undefined) return
    throw hookError(
      `${this.#name} did not finish within ${formatMs(timeoutMs)}; calls in progress: ${this.#pending.size}`,
    )
  }

  close(): Promise<void> {
    this.#closed.abort(hookError(`${this.#name} was closed`))
    return Promise.resolve()
  }

  async #send(item: WorkloadItem): Promise<void> {
    let result: unknown = false
    let problem = `${this.#name} returned false`
    try {
      result = await this.#call(item, this.#signal)
    } catch (error) {
      problem = messageOf(error)
      if (error instanceof StatusError) this.lastStatus = error.status
    }
    if (this.#signal.aborted) return
    this.lastProblem = result === false ? problem.slice(0, PROBLEM_CHARS) : null
    if (result === false) return
    const assignedId = result === true ? item.id : result
    const invalid =
      typeof assignedId === 'string'
        ? findIdProblem(assignedId)
        : expected('true, false or the assigned ID as a string')({ input: result })
    if (invalid !== null) throw hookError(`${this.#name}, result for ID ${item.id}: ${invalid}`)
    this.#events.onAccepted(item.id, assignedId as string)
  }
}

/** Writes the IDs to one long-running command, which prints those that were accepted. */
class CommandWorkload implements OpenWorkload {
  readonly #limits = new OutputLimits('the workload command', 'line')
  readonly #process: HookProcess
  readonly #signal: AbortSignal
  readonly #events: WorkloadEvents
  /** Whether each offered ID was accepted. */
  readonly #offered = new Map<string, boolean>()
  readonly #onAbort = (): void => void this.close()
  #state: 'offering' | 'finishing' | 'closed' = 'offering'

  constructor(command: HookCommand, context: HookContext, events: WorkloadEvents) {
    const ports = events.ports()
    const env = { ...context.env, PORT: String(ports[0]), PORTS: ports.join() }
    const parser = new LineParser(this.#limits, (row) => this.#accept(row))
    this.#process = new HookProcess('the workload command', command, { ...context, env }, parser)
    this.#signal = context.signal
    this.#events = events
    this.#signal.addEventListener('abort', this.#onAbort)
    void this.#process.completed
      .then(() => this.#process.error('exited before the end of its input'))
      .catch((error: unknown) => error)
      .then((error) => {
        if (this.#state === 'offering') events.onError(error)
      })
  }

  /** The stream's own buffer would hold thousands of IDs before it signals back-pressure. */
  get isBusy(): boolean {
    return this.#process.child.stdin.writableLength > 0
  }

  get lastProblem(): string | null {
    return this.#process.stderr.trim().slice(-PROBLEM_CHARS) || null
  }

  offer(id: string): void {
    if (this.#state !== 'offering') return
    this.#offered.set(id, false)
    this.#process.child.stdin.write(`${id}\n`)
  }

  async finish(): Promise<void> {
    if (this.#state === 'offering') this.#state = 'finishing'
    await this.#process.finish()
  }

  async close(): Promise<void> {
    this.#state = 'closed'
    this.#signal.removeEventListener('abort', this.#onAbort)
    await this.#process.stop('SIGKILL')
  }

  #accept({ id, value }: SinkRow): void {
    const wasAccepted = this.#offered.get(id)
    if (wasAccepted === undefined) {
      const line = quote(value === null ? id : `${id}\t${value}`)
      throw this.#limits.error(
        `expected an ID that was offered, but found ${line}; print other output to standard error`,
      )
    }
    const assignedId = value?.trim() ?? id
    this.#limits.checkId(assignedId)
    if (wasAccepted || this.#state === 'closed') return
    this.#offered.set(id, true)
    this.#events.onAccepted(id, assignedId)
  }
}
