// Chooses the tables or other inputs of each source, and runs generated rows through them.
import type { PreviewInput } from '../api/preview.ts'
import type { CheckedConnector } from './checked-connector.ts'
import type { GeneratedRun } from './generated-problems.ts'
import type { OfflineTask } from './offline-task.ts'
import type { SampleEntry, Pipeline } from './pipeline.ts'
import { firstRowOf, scopeOf, searchRows } from './row-search.ts'
import { outputsOf } from './sample-runs.ts'

/** Runs listed inputs first, so that their topics are not also attributed to an assumed input. */
export async function searchSources(
  pipeline: Pipeline,
  sources: readonly CheckedConnector[],
  topics: readonly string[],
): Promise<readonly GeneratedRun[]> {
  const runs: GeneratedRun[] = []
  const writers = new Map<string, SampleEntry>()

  const search = async (
    task: OfflineTask,
    input: PreviewInput,
    isKnown: boolean,
  ): Promise<GeneratedRun> => {
    const { connector, hasPreview, isApproximated } = task
    const entry = { ...input, connector }
    const previous = runs.findLast((each) => each.entry.connector === connector)
    const result = await searchRows(pipeline, entry, previous)

    const run = { ...result, entry, isRealistic: hasPreview || isApproximated }
    if (isKnown && run.isRealistic)
      for (const topic of outputsOf(run.best.traces)) writers.set(topic, entry)
    return run
  }

  const pending: { readonly task: OfflineTask; readonly inputs: readonly PreviewInput[] }[] = []
  for (const connector of sources) {
    const task = await pipeline.taskOf(connector, scopeOf(firstRowOf(connector)))
    const inputs = task.source.inputs(topics)
    for (const input of inputs) if (!input.isAssumed) runs.push(await search(task, input, true))
    pending.push({ task, inputs })
  }

  // Sources with routers go first: a topic's suffix more likely comes from a router than a table.
  pending.sort((a, b) => Number(hasRouter(b.task)) - Number(hasRouter(a.task)))
  for (const { task, inputs } of pending) {
    const free = inputs.filter(({ topic, isAssumed }) => {
      const writer = writers.get(topic)
      // Two sources of one class can capture the same table.
      const isSameTable =
        writer?.topic === topic &&
        writer.connector.plugin.className === task.connector.plugin.className
      return !isAssumed || writer === undefined || isSameTable
    })

    for (const input of free.length > 0 ? free : task.source.inputs([])) {
      if (!input.isAssumed) continue

      const run = await search(task, input, false)
      const addsSuffix = outputsOf(run.best.traces).some((topic) => topic.startsWith(input.topic))
      const origin = addsSuffix ? guessEntry(run, input.topic) : null
      runs.push(origin === null ? run : await search(task, origin, true))
    }
  }
  return [...runs, ...(await searchRoutedInputs(pipeline, runs, topics))]
}

function hasRouter({ connector }: OfflineTask): boolean {
  return connector.transforms.some(({ plugin }) => plugin?.className.endsWith('Router'))
}

/**
 * A source that lists no tables and renames its topics reveals its tables only through its sinks.
 * Returns a run for each topic that `runs` do not write and that exactly one source could write.
 */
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
