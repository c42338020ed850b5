import type { NamedFigures } from '../support/figures.ts'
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
): Promise<ReadonlyMap<string, NamedFigures>> {
  const source = await bench.createSource(enrichment())
  await bench.append(source, records)
  const [node, ...args] = kafkette.command
  const application: StreamsApplication = {
    ...kafkette,
    command: [node, '--max-old-space-size=512', ...args],
  }
  const figures = new Map<string, NamedFigures>()
  for (const guarantee of ['at_least_once', 'exactly_once_v2']) {
    showProgress(`Enrichment: ${guarantee}`)
    const instance = await bench.createInstance(application, source)
    const startMs = performance.now()
    await using process = bench.launch(application, instance, records, {
      'processing.guarantee': guarantee,
    })
    await bench.untilCommitted(instance, process, records)
    figures.set(guarantee, {
      'enrichment, records per second': Math.round(
        (records / (performance.now() - startMs)) * 1000,
      ),
      'peak MiB': Math.round(peakResidentMib(process.pid)),
    })
    await bench.verify(instance)
  }
  showProgress('')
  return figures
}
