import { env, execArgv, getBuiltinModule } from 'node:process'
import { StreamsError } from '../api/errors.ts'

const MIB = 2 ** 20
const CHECK_INTERVAL_BYTES = 4 * MIB
const ENTRY_OVERHEAD_BYTES = 256
/** V8 gives up before the heap is full, and a hash table needs room to double. */
const RESERVED_FRACTION = 0.3
const MAX_RESERVED_BYTES = 400 * MIB

/** Shared by all guards, because many small stores fill the heap as well as a large one does. */
let uncheckedBytes = 0
let collectGarbage: (() => void) | undefined

/**
 * Watches a structure that backpressure cannot limit, such as an in-memory store or the output of a
 * single record. It stops the application with an error before V8 would abort the process.
 */
export class HeapGuard {
  readonly #subject: string
  readonly #fix: string

  constructor(subject: string, fix: string) {
    this.#subject = subject
    this.#fix = fix
  }

  /** Call it for each added entry. Throws `MEMORY_LIMIT`. */
  onAdded(heapBytes = 0): void {
    uncheckedBytes += ENTRY_OVERHEAD_BYTES + heapBytes
    if (uncheckedBytes < CHECK_INTERVAL_BYTES) return
    uncheckedBytes = 0
    const sizeBytes = oldSpaceSizeBytes()
    const reservedBytes = Math.min(RESERVED_FRACTION * sizeBytes, MAX_RESERVED_BYTES)
    const limitBytes = sizeBytes - reservedBytes
    // The margin keeps a heap that is just below the limit from being collected at every check.
    if (usedBytes() < limitBytes + reservedBytes / 4) return
    collectGarbage ??= exposeCollector()
    collectGarbage()
    if (usedBytes() < limitBytes) return
    throw new StreamsError(
      'MEMORY_LIMIT',
      `Cannot add to ${this.#subject}, because the process uses more than ${Math.round(limitBytes / MIB)} MiB ` +
        `of its ${Math.round(sizeBytes / MIB)} MiB heap; ${this.#fix}, or raise --max-old-space-size`,
    )
  }
}

/** V8 reports only a limit that includes the young generation, which is a large part of a small heap. */
function oldSpaceSizeBytes(): number {
  const flags = [env['NODE_OPTIONS'], ...execArgv].join(' ')
  const givenMib = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1])
  return Math.min(givenMib * MIB || Infinity, v8().getHeapStatistics().heap_size_limit)
}

function usedBytes(): number {
  return v8().getHeapStatistics().used_heap_size
}

function exposeCollector(): () => void {
  v8().setFlagsFromString('--expose-gc')
  return getBuiltinModule('node:vm').runInNewContext('gc') as () => void
}

/** Loaded on first use, to keep it out of the start-up time. */
function v8() {
  return getBuiltinModule('node:v8')
}
