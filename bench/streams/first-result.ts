import type { Properties } from '../../fixture/launch/process/properties.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { POLLING } from '../mirror/mirror-bench.ts'
import { median, rounded, type NamedFigures } from '../support/figures.ts'
import { showProgress } from '../support/progress.ts'
import type { StreamsApplication } from './applications.ts'
import type { Source, StreamsBench } from './streams-bench.ts'
import { wordCount, WORDS_PER_LINE } from './workloads.ts'

const POLL_MS = 500
/** A cache would hold the first result until the first commit. */
const NO_CACHE = { 'statestore.cache.max.bytes': '0' }
const VARIANTS: Readonly<Record<string, Properties>> = {
  'first result, default client settings, ms': NO_CACHE,
  'first result, same client settings, ms': {
    ...NO_CACHE,
    'producer.linger.ms': '0',
    'retry.backoff.ms': '20',
  },
}

/** Launches new word count applications in turn. The first start may have no code cache. */
export async function firstResultTimes(
  bench: StreamsBench,
  applications: readonly StreamsApplication[],
  starts: number,
): Promise<ReadonlyMap<string, NamedFigures>> {
  const source = await bench.createSource(wordCount())
  await bench.append(source, WORDS_PER_LINE)
  const columns: Record<string, number>[] = []
  for (const application of applications) {
    const elapsedMs = await firstResultMs(bench, application, source, NO_CACHE)
    columns.push({ 'first result of the first start, ms': Math.round(elapsedMs) })
  }
  const ratios: Record<string, number> = {}
  for (const [variant, properties] of Object.entries(VARIANTS)) {
    const times = applications.map((): number[] => [])
    for (let start = 1; start <= starts; start += 1) {
      showProgress(`First result: start ${start} of ${starts}`)
      for (const [index, application] of applications.entries()) {
        times[index]!.push(await firstResultMs(bench, application, source, properties))
      }
    }
    for (const [index, column] of columns.entries()) {
      column[variant] = Math.round(median(times[index]!))
    }
    ratios[variant] = rounded(median(times[0]!) / median(times[1] ?? []))
  }
  showProgress('')
  const figures = new Map(applications.map(({ name }, index) => [name, columns[index]!]))
  return applications.length === 1 ? figures : figures.set('ratio', ratios)
}

/** From the launch of the process until a waiting consumer receives the first count. */
async function firstResultMs(
  bench: StreamsBench,
  application: StreamsApplication,
  source: Source,
  properties: Properties,
): Promise<number> {
  const instance = await bench.createInstance(application, source)
  const consumer = await bench.readOutput(instance)
  const launchedMs = performance.now()
  // The run never ends, so the application requests no commit.
  await using process = bench.launch(application, instance, Number.MAX_SAFE_INTEGER, properties)
  const hasResult = async (): Promise<boolean> => {
    const [first] = await consumer.poll(POLL_MS)
    if (first === undefined) return false
    const [word, count] = [first.key!.toString(), first.value!.readBigInt64BE()]
    if (source.workload.expected.has(word) && count === 1n) return true
    throw new KafketteError('BENCH', `${application.name} started with ${count} for "${word}"`)
  }
  await process.waitUntil('write a result', hasResult, { ...POLLING, intervalMs: 0 })
  const elapsedMs = performance.now() - launchedMs
  await consumer.close({ timeoutMs: 0 })
  await process.stop('SIGTERM')
  return elapsedMs
}
