import { saveCodeCache } from '../src/real/code-cache.ts'

/**
 * Node warns that a flag set after start-up may crash the process or do nothing, so the flags are set
 * only on the major versions on which they were tested.
 */
const TESTED_NODE = /^(22|24|26)\./

/** See `docs/reference/benchmarks.md`. */
const FLAGS = {
  broker: [
    // Replication keeps requests alive long enough for the young generation to grow to 128 MiB.
    '--semi-space-growth-factor=1',
    // By default, the old generation may grow to four times its live data between collections.
    '--heap-growing-percent=50',
  ],
  worker: [
    // Queued records outlive the young generation. With less room, full collections add half the CPU time.
    '--heap-growing-percent=150',
    // Unacknowledged records look long-lived, so V8 would allocate later ones in the old generation.
    '--no-allocation-site-pretenuring',
  ],
  // Mirrored records are short-lived, so a larger young generation saves a quarter of the CPU time.
  mirror: ['--heap-growing-percent=150', '--no-allocation-site-pretenuring'],
}
/** A task's batch must fit, or every record is promoted and collections take most of the CPU time. */
const WORKER_SEMI_SPACE_BYTES = 16 * 2 ** 20
const OWN_CHOICE = /--(max|min)[-_]semi[-_]space[-_]size/

/** Trades CPU time for lower memory use, unless the user has sized the young generation. */
export function keepHeapSmall(role: keyof typeof FLAGS): void {
  // Bun and Deno report a Node version too.
  const { node, bun, deno } = process.versions
  if (!TESTED_NODE.test(node) || (bun ?? deno) !== undefined) return
  if (OWN_CHOICE.test([...process.execArgv, process.env['NODE_OPTIONS']].join(' '))) return
  // Save the caches first: the next start would reject code cached under different flags.
  saveCodeCache()
  process.getBuiltinModule('node:module').flushCompileCache()
  process.getBuiltinModule('node:v8').setFlagsFromString(FLAGS[role].join(' '))
  if (role === 'worker') limitSemiSpace(WORKER_SEMI_SPACE_BYTES)
}

/**
 * V8 reads `--max-semi-space-size` only at start-up, so this stops the growth at the limit instead.
 * It allows growth again later, because V8 shrinks the young generation of an idle process.
 */
function limitSemiSpace(limitBytes: number): void {
  const v8 = process.getBuiltinModule('node:v8')
  let factor = 2
  const observer = new PerformanceObserver(() => {
    const young = v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')
    const capacity = young === undefined ? 0 : young.space_used_size + young.space_available_size
    const wanted = 2 * capacity <= limitBytes ? 2 : 1
    if (wanted !== factor) v8.setFlagsFromString(`--semi-space-growth-factor=${wanted}`)
    factor = wanted
  })
  observer.observe({ type: 'gc' })
}
