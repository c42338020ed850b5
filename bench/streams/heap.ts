import { POLLING } from '../mirror/mirror-bench.ts'
import type { Measurement } from '../support/measurement.ts'
import { anonymousResidentMib } from '../support/process-figures.ts'
import { showProgress } from '../support/progress.ts'
import type { StreamsApplication } from './applications.ts'
import type { StreamsBench } from './streams-bench.ts'
import { wordCount } from './workloads.ts'

const MIB = 2 ** 20
const STEPS = 10
/** An odd multiplier permutes 32-bit integers, so the keys are distinct but not in order. */
const SCATTER = 0x9e3779b1

/** Counts distinct words on LMDB, and reads the memory after a tenth of `keys` and after all. */
export async function measureHeap(
  bench: StreamsBench,
  kafkette: StreamsApplication,
  keys: number,
): Promise<readonly Measurement[]> {
  let words = 0
  const source = await bench.createSource(wordCount(() => Math.imul((words += 1), SCATTER) >>> 0))
  const [node, ...args] = kafkette.command
  const application: StreamsApplication = { ...kafkette, command: [node, '--expose-gc', ...args] }
  const instance = await bench.createInstance(application, source)
  await using process = bench.launch(application, instance, keys / STEPS, {})
  const measurements: Measurement[] = []
  for (const total of [keys / STEPS, keys]) {
    showProgress(`Heap: ${total} keys`)
    await bench.append(source, total - words)
    await bench.untilCommitted(instance, process, total)
    process.stdout = ''
    process.child.stdin.write('\n')
    const [line] = await process.waitForOutput(/.+\n/, 'stdout', POLLING.timeoutMs)
    const { heapUsed, external, rss } = JSON.parse(line) as NodeJS.MemoryUsage
    const figure = (key: string, title: string, mib: number): Measurement => ({
      id: `streams.heap.${total}.${key}`,
      name: `Streams with ${total.toLocaleString('en-US')} keys, ${title}`,
      unit: 'MiB',
      better: 'lower',
      values: [mib],
    })
    measurements.push(
      figure('used', 'heap after GC', heapUsed / MIB),
      figure('external', 'buffers outside the heap', external / MIB),
      figure('resident', 'RSS', rss / MIB),
      figure('anonymous', 'RSS without mapped files', anonymousResidentMib(process.pid)),
    )
  }
  await bench.verify(instance)
  showProgress('')
  return measurements
}
