// Infers the tables of a source that lists none and renames its topics, from its sinks' topics.
import type { GeneratedRun } from './generated-problems.ts'
import type { SampleEntry, Pipeline } from './pipeline.ts'
import { searchRows } from './row-search.ts'
import { outputsOf } from './sample-runs.ts'

/** Returns a run for each topic that `runs` do not write and that exactly one source could write. */
export async function searchRoutedInputs(
  pipeline: Pipeline,
  runs: readonly GeneratedRun[],
  topics: readonly string[],
): Promise<readonly GeneratedRun[]> {
  const written = new Set(runs.flatMap(({ best }) => outputsOf(best.traces)))
  const assumed = runs.filter(({ entry, isRealistic }) => entry.isAssumed && isRealistic)
  const models = new Map(assumed.map((run) => [run.entry.connector, run]))

  const found: GeneratedRun[] = []
  for (const topic of topics.filter((each) => !written.has(each))) {
    const [guess, ...others] = [...models.values()].flatMap(
      (model) => guessEntry(model, topic) ?? [],
    )
    if (guess === undefined || others.length > 0) continue

    const result = await searchRows(pipeline, guess)
    if (outputsOf(result.best.traces).includes(topic))
      found.push({ ...result, entry: guess, isRealistic: true })
  }
  return found
}

/** Infers the input that is routed to `topic`, assuming the prefix and suffix that this run got. */
export function guessEntry({ entry, best }: GeneratedRun, topic: string): SampleEntry | null {
  const [output = ''] = outputsOf(best.traces)
  const table = /[^.]*$/.exec(entry.topic)?.[0] ?? ''
  const start = output.lastIndexOf(table)
  if (output === entry.topic || start < 0) return null

  const suffix = output.slice(start + table.length)
  if (!topic.startsWith(output.slice(0, start)) || !topic.endsWith(suffix)) return null

  const name = topic.slice(start, topic.length - suffix.length)
  return { ...entry, topic: entry.topic.slice(0, -table.length) + name }
}
