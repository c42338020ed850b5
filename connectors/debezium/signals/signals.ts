import {
  fieldValuesOf,
  rejectDifference,
  type Properties,
  type SourceMap,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { PatternError } from '../../../src/base/patterns/pattern-error.ts'
import type { SnapshotSelection } from '../common/captured-table.ts'
import type { RowChange, ChangeEmitter } from '../common/change-emitter.ts'
import { matchesAny } from '../common/name-filters.ts'
import { IncrementalSnapshot, WINDOW_CLOSE, WINDOW_OPEN } from './incremental-snapshot.ts'
import { Notifications } from './notifications.ts'
import { unquoteName } from './qualified-names.ts'
import { FileChannel, type SignalChannel } from './signal-channels.ts'
import {
  parseData,
  readSnapshotData,
  SignalError,
  textAt,
  type Signal,
  type SnapshotData,
} from './signal-data.ts'
import { closesByDeleting, signalTableOf, type SignalValues } from './signal-settings.ts'
import { SIGNAL_POSITION, withoutProgress } from './snapshot-progress.ts'
import type { SnapshotSource } from './snapshot-source.ts'

/** The part of a signal's effect that follows its acceptance. */
type Action = (() => void | Promise<void>) | null

const UNSUPPORTED_TYPES = new Set(['schema-changes', 'set-binlog-position'])

/**
 * Receives a task's signals and executes them between the entries of the stream, so that snapshots
 * and changes never run concurrently. It outlives reconnects.
 */
export class Signals {
  readonly notifications: Notifications
  /** `namespace.name` of the signal table. */
  readonly tableId: string | null
  readonly #values: SignalValues
  readonly #properties: Properties
  readonly #emitter: ChangeEmitter
  readonly #context: SourceTaskContext
  readonly #snapshot: IncrementalSnapshot
  readonly #inbox: Signal[] = []
  #channels: SignalChannel[] | null = null
  #source: SnapshotSource | null = null
  #wake: (() => void) | null = null
  #isClosed = false

  constructor(
    values: SignalValues,
    properties: Properties,
    emitter: ChangeEmitter,
    context: SourceTaskContext,
  ) {
    const stored = emitter.offset
    if (stored !== null) emitter.advance(withoutProgress(stored))
    const position = stored?.[SIGNAL_POSITION]
    if (position !== undefined && values['signal.enabled.channels'].includes('kafka')) {
      emitter.signalPosition = { [SIGNAL_POSITION]: position }
    }
    this.notifications = new Notifications(values, emitter, context)
    this.tableId = signalTableOf(values)?.join('.') ?? null
    this.#values = values
    this.#properties = properties
    this.#emitter = emitter
    this.#context = context
    this.#snapshot = new IncrementalSnapshot(
      values,
      emitter,
      context,
      this.notifications,
      stored ?? {},
    )
    emitter.onChange = (tableId, messages) => this.#snapshot.onChange(tableId, messages)
  }

  /** Called when a session starts to stream. It must then call `run` whenever `isDue`. */
  async attach(source: SnapshotSource): Promise<void> {
    this.#source = source
    this.#snapshot.discardWindow()
    if (this.#channels === null) await this.#start(source)
  }

  /**
   * Passes on a session's batches of log entries. Between two batches, and while the log is idle, it
   * executes the signals from outside and continues the incremental snapshot.
   */
  async *interleave<Batch>(
    source: SnapshotSource,
    batches: AsyncIterable<Batch>,
  ): AsyncGenerator<Batch> {
    await this.attach(source)
    const iterator = batches[Symbol.asyncIterator]()
    for (;;) {
      const next = iterator.next()
      await this.#runUntil(next)
      const result = await next
      if (result.done === true) return
      yield result.value
    }
  }

  async #runUntil(promise: Promise<unknown>): Promise<void> {
    const state = { isSettled: false }
    const onSettled = (): void => {
      state.isSettled = true
      this.#wake?.()
    }
    promise.then(onSettled, onSettled)
    while (!state.isSettled) {
      if (this.isDue) await this.run()
      else await new Promise<void>((resolve) => void (this.#wake = resolve))
    }
  }

  get isDue(): boolean {
    return (this.#inbox.length > 0 || this.#snapshot.isDue) && !this.#emitter.isReplaying
  }

  async run(): Promise<void> {
    while (this.isDue) {
      const signal = this.#inbox[0]
      if (signal === undefined) {
        await this.#snapshot.step(this.#requireSource())
        await this.#emitter.queue.whenSpace()
        continue
      }
      // If the connection fails before this, the next session receives the signal again.
      await this.#execute(signal, () => {
        this.#inbox.shift()
        signal.onAccepted?.()
      })
    }
  }

  /** Queues the record of a change to the signal table, and executes its signal. */
  receiveRow<Raw>(change: RowChange<Raw>): Promise<void> {
    const { table, op, before, after } = change
    const fields = (): readonly unknown[] => fieldValuesOf(table.valueOf(after ?? before ?? []))
    return this.receive(op, fields, () => this.#emitter.change(change))
  }

  /**
   * Handles a change of the signal table. `fields` are those of the inserted or deleted row. `emit`
   * queues the change's own record, whose offset must already contain a requested snapshot.
   */
  async receive(op: string, fields: () => readonly unknown[], emit: () => void): Promise<void> {
    const isClosing = op === 'd' && closesByDeleting(this.#values)
    const isEnabled = this.#values['signal.enabled.channels'].includes('source')
    if (!isEnabled || this.#emitter.isReplaying || (op !== 'c' && !isClosing)) return emit()
    const row = fields()
    const [id, type, data] = row.map((field) => (typeof field === 'string' ? field : null))
    if (row.length !== 3 || row.some((field) => field !== null && typeof field !== 'string')) {
      this.#context.warn(
        `A row of ${this.tableId} is ignored, because a signal has three text fields: id, type and data. Check the table and the column include list.`,
      )
      return emit()
    }
    const signal = {
      id: id ?? null,
      type: isClosing ? WINDOW_CLOSE : (type ?? ''),
      data: isClosing ? null : (data ?? null),
    }
    await this.#execute(signal, emit)
    await this.run()
  }

  /** DDL invalidates the chunk that waits for its watermark. */
  onSchemaChange(tableId: string): void {
    this.#snapshot.discardWindow(tableId)
  }

  committed(offset: SourceMap): void {
    for (const channel of this.#channels ?? []) channel.committed?.(offset)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all((this.#channels ?? []).map(async (channel) => await channel.close?.()))
  }

  /** As in Debezium, the channels are first read when streaming starts. */
  async #start(source: SnapshotSource): Promise<void> {
    const [values, context] = [this.#values, this.#context]
    if (this.tableId !== null && !(await source.listTables()).includes(this.tableId)) {
      context.warn(`signal.data.collection names ${this.tableId}, which was not found`)
    }
    const names = values['signal.enabled.channels']
    const kafka = names.includes('kafka') ? await import('./kafka-channel.ts') : null
    const channels: SignalChannel[] = (this.#channels = [])
    if (this.#isClosed) return
    if (kafka !== null) {
      channels.push(new kafka.KafkaChannel(values, this.#properties, this.#emitter, context))
    }
    if (names.includes('file')) channels.push(new FileChannel(values, context))
    for (const channel of channels) void this.#poll(channel)
  }

  async #poll(channel: SignalChannel): Promise<void> {
    const context = this.#context
    const isEnded = (): boolean => this.#isClosed || context.signal.aborted
    let problem = ''
    while (!isEnded()) {
      try {
        const signals = await channel.read()
        for (const signal of signals) this.#inbox.push(signal)
        if (signals.length > 0) this.#wake?.()
        problem = ''
      } catch (error) {
        if (isEnded()) return
        if (problem !== messageOf(error)) context.warn(`Cannot read signals: ${messageOf(error)}`)
        problem = messageOf(error)
        await context.sleep(this.#values['signal.poll.interval.ms'])
      }
    }
  }

  async #execute(signal: Signal, onAccepted: () => void): Promise<void> {
    let action: Action = null
    try {
      action = await this.#accept(signal)
    } catch (error) {
      if (!(error instanceof SignalError || error instanceof PatternError)) throw error
      this.#context.warn(`${describe(signal)} is ignored, because ${error.message}`)
    }
    onAccepted()
    await action?.()
  }

  /** Changes the progress, but queues no record. */
  async #accept(signal: Signal): Promise<Action> {
    const snapshot = this.#snapshot
    const { type, id } = signal
    const data = parseData(signal)
    switch (type) {
      case WINDOW_OPEN:
      case WINDOW_CLOSE:
        return () => snapshot.onWatermark(type, id ?? '')
      case 'pause-snapshot':
      case 'resume-snapshot':
        return () => snapshot.setPaused(type === 'pause-snapshot')
      case 'log': {
        const message = textAt(data, 'message') ?? ''
        if (message === '') throw new SignalError('its data has no "message"')
        const offset = (): string => describeOffset(this.#emitter.offset ?? {})
        return () => this.#context.inform?.(message.replace('{}', offset))
      }
      case 'stop-snapshot': {
        const { isBlocking, tables } = this.#readSnapshotData(signal)
        if (isBlocking) throw new SignalError('a blocking snapshot cannot be stopped')
        return () => snapshot.stop(tables)
      }
      case 'execute-snapshot':
        return await this.#acceptSnapshot(id, this.#readSnapshotData(signal))
      default:
        if (!UNSUPPORTED_TYPES.has(type)) throw new SignalError('its type is unknown')
        rejectDifference(
          this.#context,
          `Signals of type ${type} are ignored. Debezium executes them.`,
        )
        return null
    }
  }

  #readSnapshotData(signal: Signal): SnapshotData {
    const data = readSnapshotData(parseData(signal))
    for (const name of data.unknownFields) {
      this.#context.warn(`${describe(signal)} has the field "${name}", which Debezium ignores`)
    }
    return data
  }

  async #acceptSnapshot(correlationId: string | null, data: SnapshotData): Promise<Action> {
    const { tables, conditions, surrogateKey } = data
    if (tables.length === 0) throw new SignalError('its data has no "data-collections"')
    if (!data.isBlocking && !this.#snapshot.isPossible) {
      throw new SignalError('an incremental snapshot needs signal.data.collection or read.only')
    }
    const source = this.#requireSource()
    if (surrogateKey !== null && !data.isBlocking && source.quirks.lacksSurrogateKeys === true) {
      throw new SignalError('the connector does not support "surrogate-key"')
    }
    const captured = await source.listTables()
    if (data.isBlocking) {
      const selection = selectionOf(data)
      this.#checkConditions(
        data,
        captured.filter((id) => selection.includes(id)),
        (table, id) => unquoteName(table) === id,
      )
      return () => this.#takeBlockingSnapshot(source, selection)
    }
    const ids = this.#snapshot.expand(source, tables, captured)
    const matches = (table: string, id: string): boolean =>
      new JavaPattern(`(?i)${table}`).test(id) || unquoteName(table) === id
    this.#checkConditions(data, ids, matches)
    const requests = ids.map((id) => {
      const filter = conditions.find(({ table }) => matches(table, id))?.filter ?? ''
      return { id, condition: filter === '' ? null : `(${filter})`, surrogateKey, correlationId }
    })
    this.#snapshot.add(requests, correlationId)
    // The first chunk is read before the next signal can pause or stop the snapshot.
    return async () => {
      if (this.#snapshot.isDue) await this.#snapshot.step(source)
    }
  }

  #checkConditions(
    { conditions }: SnapshotData,
    ids: readonly string[],
    matches: (table: string, id: string) => boolean,
  ): void {
    if (ids.length === 0) this.#context.warn('The requested snapshot matches no captured table')
    for (const { table } of conditions) {
      if (ids.some((id) => matches(table, id))) continue
      this.#context.warn(
        `The additional condition for ${table} applies to no table of the snapshot`,
      )
    }
  }

  /** As in Debezium, a blocking snapshot that fails is not repeated. */
  async #takeBlockingSnapshot(source: SnapshotSource, selection: SnapshotSelection): Promise<void> {
    // The waiting chunk is older than the rows that follow now.
    this.#snapshot.discardWindow()
    try {
      await this.notifications.aroundSnapshot(() => source.takeBlockingSnapshot(selection))
    } catch (error) {
      this.#context.warn(`The blocking snapshot is incomplete: ${messageOf(error)}`)
      if (source.endsSession(error)) throw error
    }
  }

  #requireSource(): SnapshotSource {
    if (this.#source === null) throw new TypeError('Signals run only after attach')
    return this.#source
  }
}

function selectionOf({ tables, conditions }: SnapshotData): SnapshotSelection {
  const matches = matchesAny(tables.join())
  const names = new Set(tables.map(unquoteName))
  return {
    includes: (id) => names.has(id) || matches(id),
    queryOf: (id) => conditions.find(({ table }) => unquoteName(table) === id)?.filter ?? null,
  }
}

function describe({ id, type }: Signal): string {
  return id === null ? `A signal of type "${type}"` : `Signal "${id}" of type "${type}"`
}

/** MySQL's table definitions would fill the log. */
function describeOffset(offset: SourceMap): string {
  const entries = Object.entries(offset)
    .filter(([name]) => name !== 'schema_history')
    .map((entry) => entry.join('='))
  return `{${entries.join(', ')}}`
}
