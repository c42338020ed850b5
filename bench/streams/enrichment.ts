import type { Measurement } from '../support/measurement.ts'
import { peakResidentMib } from '../support/process-figures.ts'
import { showProgress } from '../support/progress.ts'
import type { StreamsApplication } from './applications.ts'
import type { StreamsBench } from './streams-bench.ts'
import { enrichment } from './workloads.ts'

/** Times a new process with a 512 MiB heap until it has committed a backlog of `records`. */
export async function measureEnrichment(
  bench: StreamsBench,
  kafkette: StreamsApplication,
  records: number,
): Promise<readonly Measurement[]> {
  const source = await bench.createSource(enrichment())
  await bench.append(source, records)
  const [node, ...args] = kafkette.command
  const application: StreamsApplication = {
    ...kafkette,
    command: [node, '--max-old-space-size=512', ...args],
  }
  const measurements: Measurement[] = []
  for (const guarantee of ['at_least_once', 'exactly_once_v2']) {
    showProgress(`Enrichment: ${guarantee}`)
    const instance = await bench.createInstance(application, source)
    const startMs = performance.now()
    await using process = bench.launch(application, instance, records, {
      'processing.guarantee': guarantee,
    })
    await bench.untilCommitted(instance, process, records)
    const rate = (records / (performance.now() - startMs)) * 1000
    const id = `streams.enrichment.${guarantee.replaceAll('_', '-')}`
    const name = `Streams enrichment, ${guarantee}`
    measurements.push(
      { id: `${id}.rate`, name, unit: 'records/s', better: 'higher', values: [rate] },
      {
        id: `${id}.memory`,
        name: `${name}, peak memory`,
        unit: 'MiB',
        better: 'lower',
        values: [peakResidentMib(process.pid)],
      },
    )
    await bench.verify(instance)
  }
  showProgress('')
  return measurements
}
