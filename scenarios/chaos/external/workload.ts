import { expected } from '../../../src/base/value-schema.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { within, type WaitLimits } from '../../../src/real/until.ts'
import { quote } from '../record-id.ts'
import { formatMs } from '../format-ms.ts'
import type { HookCommand, Workload, WorkloadItem } from './external-types.ts'
import { HookProcess, type HookContext } from './hook-command.ts'
import { findIdProblem, hookError, LineParser, OutputLimits, type SinkRow } from './hook-output.ts'
import { checkWorkloadUrl, RequestFailure, sendRequest } from './http-workload.ts'

const MAX_CALLS = 32
const MIN_CALLS = 4
const PROBLEM_CHARS = 300
const FIRST_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 5000

export interface OpenWorkload {
  readonly isBusy: boolean
  /** The last HTTP status that rejected an offer. */
  readonly lastStatus?: number
  /** Why the latest offer was not accepted. For a command, it is the end of its standard error. */
  readonly lastProblem: string | null
  /** The IDs that have a call or a retry in progress. A command does not show those. */
  readonly pending: Pick<ReadonlySet<string>, 'has' | 'size'>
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
  /** One call for this ID has failed. A command does not report that. */
  readonly onFailed?: (id: string, problem: string) => void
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

  const limits = { ...context, retries: workload.retries }
  return new CallWorkload('the HTTP workload', sendRequest.bind(null, workload), limits, events)
}

type Call = (item: WorkloadItem, closed: AbortSignal) => unknown
type CallLimits = WaitLimits & { readonly signal: AbortSignal; readonly retries?: number }

/** Makes one call for each ID. */
export class CallWorkload implements OpenWorkload {
  lastProblem: string | null = null
  lastStatus?: number
  readonly pending = new Map<string, Promise<void>>()
  readonly #name: string
  readonly #call: Call
  readonly #context: CallLimits
  readonly #events: WorkloadEvents
  readonly #closed = new AbortController()
  readonly #signal: AbortSignal
  #turn = 0
  /** A service that is too slow for all calls would let every one of them time out. */
  #maxCalls = MAX_CALLS

  constructor(name: string, call: Call, context: CallLimits, events: WorkloadEvents) {
    this.#name = name
    this.#call = call
    this.#context = context
    this.#events = events
    this.#signal = AbortSignal.any([context.signal, this.#closed.signal])
  }

  get isBusy(): boolean {
    return this.pending.size >= this.#maxCalls
  }

  offer(id: string): void {
    if (this.#signal.aborted) return

    const pending = this.#send(id)
      .catch((error: unknown) => {
        if (this.#signal.aborted) return
        this.#closed.abort(error)
        this.#events.onError(error)
      })
      .finally(() => this.pending.delete(id))
    this.pending.set(id, pending)
  }

  async finish(): Promise<void> {
    const { timeoutMs, clock } = this.#context
    const limits = { timeoutMs, clock, signal: this.#signal }
    if ((await within(limits, Promise.all(this.pending.values()))) !== undefined) return
    throw hookError(
      `${this.#name} did not finish within ${formatMs(timeoutMs)}; calls in progress: ${this.pending.size}`,
    )
  }

  close(): Promise<void> {
    this.#closed.abort(hookError(`${this.#name} was closed`))
    return Promise.resolve()
  }

  async #send(id: string, attempt = 0): Promise<void> {
    const { clock, retries = 0 } = this.#context
    const ports = this.#events.ports()
    const item = { id, port: ports[this.#turn++ % ports.length] ?? 0 }

    let result: unknown = false
    let failure: unknown = `${this.#name} returned false`
    try {
      result = await this.#call(item, this.#signal)
    } catch (error) {
      failure = error
      if (error instanceof RequestFailure) this.#note(error)
    }
    if (this.#signal.aborted) return
    if (result !== false) return this.#accept(id, result)

    this.lastProblem = messageOf(failure).slice(0, PROBLEM_CHARS)
    this.#events.onFailed?.(id, this.lastProblem)
    if (attempt >= retries || !(failure instanceof RequestFailure && failure.isRetriable)) return

    const timeoutMs = Math.min(MAX_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** attempt)
    const signal = AbortSignal.any([this.#signal])
    await within({ timeoutMs, clock, signal }, new Promise(() => undefined))
    return this.#send(id, attempt + 1)
  }

  #note({ status, isTimeout }: RequestFailure): void {
    this.lastStatus = status ?? this.lastStatus
    if (isTimeout) this.#maxCalls = Math.max(MIN_CALLS, this.#maxCalls - 1)
  }

  #accept(id: string, result: unknown): void {
    const assignedId = result === true ? id : result
    const invalid =
      typeof assignedId === 'string'
        ? findIdProblem(assignedId)
        : expected('true, false or the assigned ID as a string')({ input: result })
    if (invalid !== null) throw hookError(`${this.#name}, result for ID ${id}: ${invalid}`)

    this.lastProblem = null
    this.#events.onAccepted(id, assignedId as string)
  }
}

/** Writes the IDs to one long-running command, which prints those that were accepted. */
class CommandWorkload implements OpenWorkload {
  readonly pending = new Set<string>()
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
