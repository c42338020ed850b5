import { present } from '../../../src/base/assert.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'
import { readCheckpoint } from '../state/lmdb-storage.ts'
import type { InstanceContext } from './instance-context.ts'

interface IdleDirectory {
  /** Since when the directory has had no task, in monotonic time. */
  readonly sinceMs: number
  /** The sum of the checkpointed offsets. It is remembered, because reading it verifies the file. */
  readonly offsetSum: number
}

/** The directories of the tasks that this instance does not run at the moment. */
export class IdleDirectories {
  readonly #context: InstanceContext
  #directories: Map<string, IdleDirectory> | null = null

  constructor(context: InstanceContext) {
    this.#context = context
  }

  /** How far each task's stores have got. The first call must precede the opening of any task. */
  offsetSums(): Readonly<Record<string, number>> {
    const { directory } = this.#context
    this.#directories ??= new Map(
      directory.taskIds().map((id) => {
        const path = present(directory.pathOf(id), 'a task directory')
        return [id, idleDirectory(readCheckpoint(path))]
      }),
    )
    return Object.fromEntries([...this.#directories].map(([id, each]) => [id, each.offsetSum]))
  }

  onOpened(taskId: string): void {
    this.#directories?.delete(taskId)
  }

  onClosed(taskId: string, checkpoint: ReadonlyMap<string, number>): void {
    this.#directories?.set(taskId, idleDirectory(checkpoint))
  }

  /** Deletes the directories that have had no task for `state.cleanup.delay.ms`. */
  removeExpired(): void {
    const { directory, config, reporter } = this.#context
    for (const [id, { sinceMs }] of this.#directories ?? []) {
      if (monotonicMs() - sinceMs < config.integer('state.cleanup.delay.ms')) continue
      this.#directories?.delete(id)
      try {
        directory.removeTask(id)
      } catch (error) {
        reporter.warn(`Failed to delete the state directory of task ${id}: ${messageOf(error)}`)
      }
    }
  }
}

function idleDirectory(checkpoint: ReadonlyMap<string, number>): IdleDirectory {
  const offsetSum = [...checkpoint.values()].reduce((sum, offset) => sum + offset, 0)
  return { sinceMs: monotonicMs(), offsetSum }
}
