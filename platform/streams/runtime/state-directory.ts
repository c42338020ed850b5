import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../../src/base/errors.ts'
import { tryLockFile } from '../../../src/real/file-lock.ts'
import { StreamsError } from '../api/errors.ts'
import { removeTree } from '../../../src/real/remove-files.ts'

export const GLOBAL_TASK_ID = 'global'

const TASK_ID = /^\d+_\d+$/
const INSTANCE_NAME = /^instance-\d+$/
const LOCK_FILE = '.lock'
const PROCESS_ID_FILE = 'process-id'
const MEMBER_ID_FILE = 'member-id'

/**
 * The directory `<stateDir>/<applicationId>/instance-<n>`. An instance locks the first one that is
 * free, so instances can share a `stateDir`, and a restarted instance finds existing state.
 */
export class StateDirectory {
  /** Stays the same across restarts, so that a new producer aborts the transaction of a crash. */
  readonly processId: string
  /** The group member that used this directory and did not leave. Its process must have ended. */
  readonly crashedMemberId: string | null
  /** Null if the instance keeps nothing on disk. */
  readonly #path: string | null = null
  #release: (() => void) | null = null

  /** `root` is the application's directory, or null for none. Throws `STATE_DIRECTORY`. */
  constructor(root: string | null) {
    try {
      if (root !== null) [this.#path, this.#release] = lockFreeDirectory(root)
    } catch (cause) {
      const message = `Cannot use the state directory ${root}: ${messageOf(cause)}; set stateDir to a writable local directory`
      throw new StreamsError('STATE_DIRECTORY', message, { cause })
    }
    const processId = this.#read(PROCESS_ID_FILE)
    this.processId = processId ?? randomUUID()
    if (processId === null) this.#write(PROCESS_ID_FILE, this.processId)
    this.crashedMemberId = this.#read(MEMBER_ID_FILE)
  }

  /** Null if there is no directory. */
  pathOf(taskId: string): string | null {
    return this.#path === null ? null : join(this.#path, taskId)
  }

  /** The stream tasks that have a directory. */
  taskIds(): readonly string[] {
    if (this.#path === null || !existsSync(this.#path)) return []
    return readdirSync(this.#path).filter((name) => TASK_ID.test(name))
  }

  removeTask(taskId: string): void {
    if (this.#path === null || this.#release === null) return
    removeTree(join(this.#path, taskId))
  }

  /** Pass '' after leaving the group. */
  saveMemberId(memberId: string): void {
    this.#write(MEMBER_ID_FILE, memberId)
  }

  unlock(): void {
    this.#release?.()
    this.#release = null
  }

  #read(name: string): string | null {
    if (this.#path === null) return null
    try {
      return readFileSync(join(this.#path, name), 'utf8') || null
    } catch {
      return null
    }
  }

  #write(name: string, text: string): void {
    if (this.#path === null || this.#release === null) return
    try {
      writeFileSync(join(this.#path, name), text)
    } catch {
      // Without these files, a restart after a crash only has to wait for timeouts.
    }
  }
}

/** Deletes the application's stores, except those of running instances. */
export function removeLocalState(root: string): void {
  if (!existsSync(root)) return
  for (const instance of readdirSync(root).filter((name) => INSTANCE_NAME.test(name))) {
    const path = join(root, instance)
    const release = tryLock(path)
    if (release === null) continue
    try {
      for (const name of readdirSync(path)) {
        const isTask = TASK_ID.test(name) || name === GLOBAL_TASK_ID
        if (isTask) removeTree(join(path, name))
      }
    } finally {
      release()
    }
  }
}

function lockFreeDirectory(root: string): readonly [path: string, release: () => void] {
  for (let index = 0; ; index += 1) {
    const path = join(root, `instance-${index}`)
    mkdirSync(path, { recursive: true })
    const release = tryLock(path)
    if (release !== null) return [path, release]
  }
}

/** Returns the function that unlocks the directory, or null if another instance has locked it. */
function tryLock(path: string): (() => void) | null {
  const lock = tryLockFile(join(path, LOCK_FILE))
  if (lock === 'unsupported') throw new Error('its file system does not support locks')
  return lock === 'held' ? null : lock.release
}
