import type { Clock } from '../../src/ports/clock.ts'
import type {
  AlteredSinkOffset,
  AlteredSourceOffset,
  ConnectorContext,
  Properties,
  SettingReport,
} from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'
import type { RunnableConnector } from '../runtime/plugin-isolation.ts'
import { ANSWER_MS } from '../runtime/running-connector.ts'
import { limited } from '../runtime/waiting.ts'
import { errorOf, type PlainError } from './thread-messages.ts'
import { WatchedThread } from './watched-thread.ts'

export interface ConnectorThreadData {
  readonly className: string
  readonly connector: string
  readonly modules: readonly string[]
}

export type ConnectorCall =
  | { readonly kind: 'start' | 'validate'; readonly properties: Properties }
  | { readonly kind: 'taskConfigs'; readonly maxTasks: number }
  | {
      readonly kind: 'alterOffsets'
      readonly properties: Properties
      readonly offsets: readonly (AlteredSourceOffset | AlteredSinkOffset)[]
    }
  | { readonly kind: 'stop' }

/** The result type of each call. */
export interface ConnectorAnswers {
  readonly start: null
  readonly stop: null
  readonly taskConfigs: readonly Properties[]
  readonly validate: readonly SettingReport[]
  readonly alterOffsets: boolean
}

export type ConnectorAnswer = ConnectorAnswers[keyof ConnectorAnswers]

export interface ToConnector {
  readonly number: number
  readonly call: ConnectorCall
}

export type FromConnector =
  | { readonly kind: 'alive' }
  | { readonly kind: 'answer'; readonly number: number; readonly answer: ConnectorAnswer }
  | { readonly kind: 'refusal'; readonly number: number; readonly error: PlainError }
  | { readonly kind: 'reconfiguration' }
  | { readonly kind: 'failure'; readonly error: PlainError }
  | { readonly kind: 'warning'; readonly message: string }

interface Waiter {
  readonly resolve: (answer: ConnectorAnswer) => void
  readonly reject: (error: Error) => void
}

/** The worker's proxy for a connector that runs in its own thread. */
export class ThreadConnector implements RunnableConnector {
  readonly #data: ConnectorThreadData
  readonly #clock: Clock
  readonly #silenceMs: number
  #thread: WatchedThread<ToConnector, FromConnector> | null = null
  readonly #waiters = new Map<number, Waiter>()
  #isStarting = false
  #lastNumber = 0

  constructor(data: ConnectorThreadData, clock: Clock, silenceMs: number) {
    this.#data = data
    this.#clock = clock
    this.#silenceMs = silenceMs
  }

  async start(properties: Properties, context: ConnectorContext): Promise<void> {
    this.#begin(context)
    this.#isStarting = true
    try {
      await this.#call({ kind: 'start', properties })
    } finally {
      this.#isStarting = false
    }
  }

  taskConfigs(maxTasks: number): Promise<readonly Properties[]> {
    return this.#call({ kind: 'taskConfigs', maxTasks })
  }

  async stop(): Promise<void> {
    if (this.#thread === null) return
    try {
      await this.#call({ kind: 'stop' })
    } finally {
      this.end()
    }
  }

  validate(properties: Properties): Promise<readonly SettingReport[]> {
    return this.#askOnce({ kind: 'validate', properties })
  }

  alterOffsets(
    properties: Properties,
    offsets: readonly (AlteredSourceOffset | AlteredSinkOffset)[],
  ): Promise<boolean> {
    return this.#askOnce({ kind: 'alterOffsets', properties, offsets })
  }

  end(): void {
    void this.#thread?.end()
    this.#thread = null
    this.#refuseAll(new ConnectError('the connector was ended'))
  }

  #begin(context: ConnectorContext | null): void {
    this.#thread = new WatchedThread({
      entry: 'connector-thread',
      data: this.#data,
      clock: this.#clock,
      silenceMs: this.#silenceMs,
      onMessage: (message) => this.#onMessage(message, context),
      onLost: (error) => {
        // During startup, the rejected `start` call reports the error.
        if (!this.#isStarting) context?.raiseError(error)
        this.#refuseAll(error)
      },
    })
  }

  /** Calls an unstarted connector in a temporary thread, which ends on response or timeout. */
  async #askOnce<Call extends ConnectorCall>(call: Call): Promise<ConnectorAnswers[Call['kind']]> {
    this.#begin(null)
    const what = `the '${call.kind}' method of connector ${this.#data.connector}`
    try {
      return await limited(this.#clock, ANSWER_MS, this.#call(call), what)
    } finally {
      this.end()
    }
  }

  #call<Call extends ConnectorCall>(call: Call): Promise<ConnectorAnswers[Call['kind']]> {
    this.#lastNumber += 1
    const number = this.#lastNumber
    return new Promise((resolve, reject) => {
      if (this.#thread === null) return reject(new ConnectError('the connector does not run'))
      const onAnswer = (answer: ConnectorAnswer): void =>
        resolve(answer as ConnectorAnswers[Call['kind']])
      this.#waiters.set(number, { resolve: onAnswer, reject })
      this.#thread.post({ number, call })
    })
  }

  #refuseAll(error: Error): void {
    const waiters = [...this.#waiters.values()]
    this.#waiters.clear()
    for (const { reject } of waiters) reject(error)
  }

  #onMessage(message: FromConnector, context: ConnectorContext | null): void {
    switch (message.kind) {
      case 'alive':
        return
      case 'reconfiguration':
        return context?.requestTaskReconfiguration()
      case 'failure':
        return context?.raiseError(errorOf(message.error))
      case 'warning':
        return context?.warn(message.message)
      case 'answer':
      case 'refusal': {
        const waiter = this.#waiters.get(message.number)
        this.#waiters.delete(message.number)
        if (message.kind === 'answer') waiter?.resolve(message.answer)
        else waiter?.reject(errorOf(message.error))
      }
    }
  }
}
