// The interface between the simulated built-in modules and the process that loads them.
import type { Clock } from '../../src/ports/clock.ts'
import type { Address, Network } from '../../src/ports/network.ts'
import type { Random } from '../../src/ports/random.ts'

/** An operation on durable state that does not use the network. */
export interface LocalEffect {
  readonly kind: 'statement' | 'file'
  /** One line that is the same for every record: the SQL text, or `append to out/ledger.jsonl`. */
  readonly summary: string
  /** The parameters or the start of the data, in which a report looks for a record's ID. */
  readonly data: string
  readonly isWrite: boolean
  /** Whether it adds lines to a log file that the process has not read. */
  readonly isLog?: boolean
}

/** Keeps its process running while it is referenced, as a libuv handle does. Both methods are idempotent. */
export interface Handle {
  ref(): void
  unref(): void
}

export interface Runtime {
  /**
   * The callbacks of these two ports run as the process: they wait while it is paused, never run after
   * its exit, and an exception in one is an uncaught exception. They do not keep the process running.
   */
  readonly clock: Clock
  readonly network: Network
  readonly random: Random
  readonly isAlive: boolean
  cwd(): string
  /** The handle starts out referenced. */
  openHandle(): Handle
  /** The listener releases what the kernel would release, such as a lock. */
  onExit(listener: () => void): void
  /**
   * Whether a connection to this address would open. Without a port, it is about any port of the host.
   * Unless it `mustExist`, the simulation may accept an unknown address, to report what it is for.
   */
  canReach(address: Pick<Address, 'host'> & Partial<Address> & { mustExist?: boolean }): boolean
  /**
   * Called before the operation, which must fail with an I/O error if the result is `error`. Throws if
   * the process is killed here, or has already ended.
   */
  beforeEffect(effect: LocalEffect): 'proceed' | 'error'
  /** Ends the run. `need` completes "the service needs ...", as in `a child process (spawn "git")`. */
  escape(need: string): never
  /** Writes to standard output or standard error. */
  print(text: string): void
}

/** Built-in modules by name, without `node:`, or globals. Each is created when it is first used. */
export type Factories = Readonly<Record<string, () => unknown>>

/** A place in the user's own code, after source maps. */
export interface SourceLine {
  /** An absolute path. */
  readonly file: string
  readonly line: number
  /** The user's lines that called it, innermost first. */
  readonly callers?: readonly SourceLine[]
}
