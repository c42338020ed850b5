// The files through which `kafkette status` and `kafkette stop` find a cluster in the background.
// A file lock shows that it is running, because a process ID may have been reused.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { KafketteError, messageOf } from '../base/errors.ts'
import { cacheDirectory, contentOf, directoryOwner, lockDirectory } from './data-directory.ts'
import { signalProcess } from './process-tree.ts'
import { setInterval } from './system-timers.ts'
import { poll } from './until.ts'
import { removeFile } from './remove-files.ts'

/** What a running cluster publishes about itself. */
export interface Announcement {
  /** The output of `--json`. */
  readonly ready: object
  /** The variables that point an application at the cluster. */
  readonly env: Readonly<Record<string, string>>
  readonly banner: string
}

/** `failed`: the process was ready, and ended without a clean shutdown. */
export type DetachedState = 'starting' | 'running' | 'failed' | 'stopped'

const STOP_POLL_MS = 100
const KILL_TIMEOUT_MS = 5000
const LOG_TAIL_LINES = 20

/** A cluster belongs to a name and to the working directory in which it was started. */
export class DetachedCluster {
  readonly name: string
  readonly logFile: string
  readonly #directory: string
  readonly #readyFile: string
  readonly #stopFile: string

  constructor(name: string, workingDirectory: string = process.cwd()) {
    const hash = createHash('sha256').update(workingDirectory).digest('hex').slice(0, 16)
    this.name = name
    this.#directory = join(cacheDirectory(), 'detached', `${name}-${hash}`)
    this.logFile = join(this.#directory, 'kafkette.log')
    this.#readyFile = join(this.#directory, 'ready.json')
    this.#stopFile = join(this.#directory, 'stop')
  }

  /** The cluster of the nearest directory, from the working directory up, that has one. */
  static find(name: string): DetachedCluster | null {
    for (let directory = process.cwd(); ; directory = dirname(directory)) {
      const cluster = new DetachedCluster(name, directory)
      if (cluster.state() !== 'stopped') return cluster
      if (dirname(directory) === directory) return null
    }
  }

  state(): DetachedState {
    const isAlive = this.#isAlive()
    if (existsSync(this.#readyFile)) return isAlive ? 'running' : 'failed'
    return isAlive ? 'starting' : 'stopped'
  }

  /** Null unless the cluster has been ready. */
  announcement(): Announcement | null {
    const text = contentOf(this.#readyFile)
    return text === '' ? null : (JSON.parse(text) as Announcement)
  }

  logTail(): string {
    return contentOf(this.logFile).trimEnd().split('\n').slice(-LOG_TAIL_LINES).join('\n')
  }

  /** Empties the log for a new process. Throws `KafketteError` if the cluster is running. */
  prepare(): void {
    if (this.#isAlive()) {
      throw new KafketteError(
        'DETACHED',
        `a cluster named "${this.name}" is already running for this directory; ` +
          'stop it with "kafkette stop", or choose another --name',
      )
    }
    try {
      // The announcement and the log may contain credentials.
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 })
      writeFileSync(this.logFile, '')
    } catch (error) {
      const hint = 'set XDG_CACHE_HOME to a writable directory'
      throw new KafketteError('DETACHED', `cannot detach: ${messageOf(error)}; ${hint}`)
    }
  }

  /** Called by the cluster's process, which holds the lock until it exits. */
  claim(onStopRequest: () => void): void {
    process.once('exit', lockDirectory(this.#directory))
    this.forget()
    // Unlike a signal, a file also gives a clean shutdown on Windows.
    setInterval(() => existsSync(this.#stopFile) && onStopRequest(), STOP_POLL_MS).unref()
  }

  announce(announcement: Announcement): void {
    writeAtomically(this.#readyFile, JSON.stringify(announcement))
  }

  /** Returns to the state `stopped` once the process has exited. The log is kept. */
  forget(): void {
    for (const file of [this.#readyFile, this.#stopFile]) removeFile(file)
  }

  /** Waits for the process to exit, and kills it after `timeoutMs`. Returns false if it had to. */
  async stop(timeoutMs: number): Promise<boolean> {
    const hasExited = (): boolean => {
      if (!this.#isAlive()) return true
      // A process that is still starting removes an earlier request.
      writeFileSync(this.#stopFile, '')
      return false
    }
    if (await poll({ timeoutMs }, hasExited)) return true
    const pid = directoryOwner(this.#directory)?.pid
    if (pid !== undefined) signalProcess(pid, 'SIGKILL')
    if (await poll({ timeoutMs: KILL_TIMEOUT_MS }, hasExited)) return false
    throw new KafketteError(
      'DETACHED',
      `cannot stop the cluster "${this.name}"; see ${this.logFile}`,
    )
  }

  #isAlive(): boolean {
    return directoryOwner(this.#directory) !== null
  }
}

/** A reader sees either no file or all of it. */
export function writeAtomically(path: string, text: string): void {
  const partial = `${path}.${process.pid}.tmp`
  try {
    writeFileSync(partial, text)
    renameSync(partial, path)
  } finally {
    removeFile(partial)
  }
}
