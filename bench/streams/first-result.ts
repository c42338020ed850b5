import type { Properties } from '../../fixture/launch/process/properties.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { POLLING } from '../mirror/mirror-bench.ts'
import { compareSides } from '../support/compared-figure.ts'
import type { Measurement } from '../support/measurement.ts'
import { runRounds } from '../support/pairs.ts'
import { showProgress } from '../support/progress.ts'
import type { StreamsApplication } from './applications.ts'
import type { Source, StreamsBench } from './streams-bench.ts'
import { wordCount, WORDS_PER_LINE } from './workloads.ts'

const POLL_MS = 500
/** A cache would hold the first result until the first commit. */
const NO_CACHE = { 'statestore.cache.max.bytes': '0' }
const SAME_SETTINGS = { ...NO_CACHE, 'producer.linger.ms': '0', 'retry.backoff.ms': '20' }

/** Launches new word count applications in turn. The first start may have no code cache. */
export async function firstResultTimes(
  bench: StreamsBench,
  applications: readonly StreamsApplication[],
  starts: number,
): Promise<readonly Measurement[]> {
  const source = await bench.createSource(wordCount())
  await bench.append(source, WORDS_PER_LINE)
  const series = [
    { key: 'first-start', title: 'first start', properties: NO_CACHE, count: 1 },
    { key: 'default-settings', title: 'default settings', properties: NO_CACHE, count: starts },
    { key: 'same-settings', title: 'same settings', properties: SAME_SETTINGS, count: starts },
  ]

  const measurements: Measurement[] = []
  for (const { key, title, properties, count } of series) {
    const times = await runRounds(applications, count, (application, start) => {
      showProgress(`First result, ${title}: start ${start + 1} of ${count}`)
      return firstResultMs(bench, application, source, properties)
    })
    const figure = { id: `streams.first-result.${key}`, name: `Streams first result, ${title}` }
    measurements.push(compareSides({ ...figure, unit: 'ms', better: 'lower' }, applications, times))
  }
  showProgress('')
  return measurements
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
