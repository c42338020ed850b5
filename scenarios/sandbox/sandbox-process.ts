import type { Clock, Timer } from '../../src/ports/clock.ts'
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
} from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'

/** The calls that pass control between a program and the simulation. */
export interface Boundary {
  /** Runs a callback of the program, now or later, but in order. */
  enter(fn: () => void): void
  /** Runs code of the simulation for the program. */
  leave<T>(fn: () => T): T
}

const DIRECT: Boundary = { enter: (fn) => fn(), leave: (fn) => fn() }

/** Wraps a node's ports so that `exit` can drop a program's timers, connections and callbacks. */
export class SandboxProcess {
  readonly ports: NodePorts
  readonly #clock: Clock
  readonly #network: Network
  readonly #boundary: Boundary
  readonly #connections = new Set<Connection>()
  readonly #listeners = new Set<Listener>()
  readonly #timers = new Set<Timer>()
  #isOver = false

  constructor(ports: NodePorts, boundary: Boundary = DIRECT) {
    const { clock, network } = ports
    this.#clock = clock
    this.#network = network
    this.#boundary = boundary

    const own: Clock = {
      monoMs: () => clock.monoMs(),
      wallMs: () => clock.wallMs(),
      after: (delayMs, tag, fn) => this.#after(delayMs, tag, fn),
      cancel: (timer) => {
        if (this.#timers.delete(timer)) clock.cancel(timer)
      },
      get steady() {
        return own
      },
    }
    this.ports = {
      ...ports,
      clock: own,
      network: {
        listen: (address, accept, done) => this.#listen(address, accept, done),
        connect: (address, handler) => this.#connect(address, handler),
      },
    }
  }

  get isAlive(): boolean {
    return !this.#isOver
  }

  /** With `close`, data that was already written still arrives. */
  exit(ending: 'close' | 'destroy' = 'destroy'): void {
    if (this.#isOver) return
    this.#isOver = true

    for (const timer of this.#timers) this.#clock.cancel(timer)
    for (const connection of this.#connections) connection[ending]()
    for (const listener of this.#listeners) listener.close(nothing)
    this.#timers.clear()
    this.#connections.clear()
    this.#listeners.clear()
  }

  #enter(fn: () => void): void {
    if (!this.#isOver) this.#boundary.enter(fn)
  }

  #leave<T>(fn: () => T): T | undefined {
    return this.#isOver ? undefined : this.#boundary.leave(fn)
  }

  #after(delayMs: number, tag: string, fn: () => void): Timer {
    if (this.#isOver) return { tag }

    const timer = this.#clock.after(delayMs, tag, () =>
      this.#enter(() => {
        if (this.#timers.delete(timer)) fn()
      }),
    )
    this.#timers.add(timer)
    return timer
  }

  #listen(...[address, accept, done]: Parameters<Network['listen']>): void {
    const onConnection = (connection: Connection): ConnectionHandler => {
      let handler: ConnectionHandler | undefined
      const own = this.#adopt(connection)
      this.#enter(() => (handler = accept(own)))
      return this.#guard(
        () => handler,
        () => this.#connections.delete(connection),
      )
    }

    const onListening = (error: Error | null, listener: Listener | null): void => {
      if (listener === null) return this.#enter(() => done(error, null))
      if (this.#isOver) return listener.close(nothing)

      const close = (closed: () => void): void => {
        this.#listeners.delete(listener)
        this.#leave(() => listener.close(() => this.#enter(closed)))
      }
      this.#listeners.add(listener)
      this.#enter(() => done(null, { address: listener.address, close }))
    }

    this.#leave(() => this.#network.listen(address, onConnection, onListening))
  }

  #connect(address: Address, handler: ConnectionHandler): Connection {
    if (this.#isOver) return deadConnection(address)

    const guarded = this.#guard(
      () => handler,
      () => this.#connections.delete(connection),
    )
    const connection = this.#boundary.leave(() => this.#network.connect(address, guarded))
    return this.#adopt(connection)
  }

  #guard(handler: () => ConnectionHandler | undefined, forget: () => void): ConnectionHandler {
    return {
      onOpen: () => this.#enter(() => handler()?.onOpen?.()),
      onData: (bytes) => this.#enter(() => handler()?.onData(bytes)),
      onDrain: () => this.#enter(() => handler()?.onDrain?.()),
      onClose: (error) => {
        forget()
        this.#enter(() => handler()?.onClose(error))
      },
    }
  }

  #adopt(connection: Connection): Connection {
    if (this.#isOver) connection.destroy()
    else this.#connections.add(connection)

    return {
      local: connection.local,
      remote: connection.remote,
      write: (chunks) => this.#leave(() => connection.write(chunks)) ?? false,
      pauseReading: () => this.#leave(() => connection.pauseReading()),
      resumeReading: () => this.#leave(() => connection.resumeReading()),
      close: () => this.#leave(() => connection.close()),
      destroy: () => this.#leave(() => connection.destroy()),
    }
  }
}

/** Returned after `exit`, because the program's pending promises may still try to connect. */
function deadConnection(remote: Address): Connection {
  return {
    local: remote,
    remote,
    write: () => false,
    pauseReading: nothing,
    resumeReading: nothing,
    close: nothing,
    destroy: nothing,
  }
}

function nothing(): void {
  // The program has exited.
}
