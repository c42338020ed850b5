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
    '--semi-space-growth-factor=1',
    // Queued records outlive the young generation. With less room, full collections add half the CPU time.
    '--heap-growing-percent=150',
    // Unacknowledged records look long-lived, so V8 would allocate later ones in the old generation.
    '--no-allocation-site-pretenuring',
  ],
  // Mirrored records are short-lived, so a larger young generation saves a quarter of the CPU time.
  mirror: ['--heap-growing-percent=150', '--no-allocation-site-pretenuring'],
}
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
}
