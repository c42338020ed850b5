import { flushCompileCache } from 'node:module'
import { saveCodeCache } from '../../src/real/code-cache.ts'

/** What they save and cost: `docs/reference/benchmarks.md`. Sizes of the heap cannot be set once Node runs; these can. */
const FLAGS = [
  // The young generation stays small; it would grow to 128 MiB.
  '--optimize-for-size',
  // By the first flag alone the old generation is collected so often that a record takes more than twice the time.
  '--heap-growing-percent=150',
  // Records that wait for their acknowledgement look long-lived, and all further ones would be made in the old generation.
  '--no-allocation-site-pretenuring',
]
const OWN_CHOICE = /--(max|min)[-_]semi[-_]space[-_]size/

/** Trades some processor time for memory under load, unless the user has sized the young generation. For a worker that has started. */
export function keepHeapSmall(): void {
  if (OWN_CHOICE.test([...process.execArgv, process.env['NODE_OPTIONS']].join(' '))) return
  // The next start would refuse code that was kept under other flags.
  saveCodeCache()
  flushCompileCache()
  process.getBuiltinModule('node:v8').setFlagsFromString(FLAGS.join(' '))
}
