import type { SinkRecord, SinkTask, SinkTaskContext } from '../../../connect/api/plugin-types.ts'
import { bundledPlugins } from '../../../connectors/index.ts'
import { sinkRecords } from './storage-run.ts'

const PARTITION = { topic: 't', partition: 0 }

export interface SinkCase {
  /** A bundled class, or a function that creates a task. */
  readonly sink: string | (() => SinkTask)
  readonly settings: Readonly<Record<string, string>>
  readonly records: readonly Partial<SinkRecord>[]
  readonly hasDeadLetterQueue?: boolean
}

/** Gives records of the topic "t" to a sink task, without a worker. */
export async function writeOnce(given: SinkCase, strict: boolean) {
  const outcome = { differences: [] as string[], deadLetters: [] as number[], error: '' }
  const report = async ({ offset }: SinkRecord) => void outcome.deadLetters.push(offset)
  const context: SinkTaskContext = {
    connector: 'test',
    task: 0,
    strict,
    signal: new AbortController().signal,
    nowMs: () => Date.now(),
    sleep: async () => {},
    warn: () => {},
    reportDifference: (message) => outcome.differences.push(message),
    assignment: () => [PARTITION],
    rewind: () => {},
    timeout: () => {},
    pause: () => {},
    resume: () => {},
    requestCommit: () => {},
    errantRecords: given.hasDeadLetterQueue === true ? { report } : null,
  }
  const task = createTask(given.sink)
  const offsets = [{ ...PARTITION, offset: given.records.length }]
  try {
    await task.start({ topics: 't', ...given.settings }, context)
    await task.open?.([PARTITION])
    await task.put(sinkRecords(given.records))
    // Some sinks recover their partitions or write in the background.
    for (let round = 0; round < 3; round++) {
      await task.preCommit?.(offsets)
      await task.put([])
    }
  } catch (error) {
    outcome.error = (error as Error).message
  } finally {
    await task.stop()
  }
  return outcome
}

/** The results of a case, first in strict mode. */
export async function inBothModes(given: SinkCase) {
  return { strict: await writeOnce(given, true), lenient: await writeOnce(given, false) }
}

/** What `inBothModes` returns if strict mode fails, and the other mode warns once. */
export function failsOrWarns(text: unknown) {
  return { strict: { error: text }, lenient: { error: '', differences: [text] } }
}

function createTask(sink: SinkCase['sink']) {
  if (typeof sink === 'function') return sink()
  const plugin = bundledPlugins.find(({ className }) => className === sink)
  if (plugin?.kind !== 'sink') throw new Error(`${sink} is not a bundled sink`)
  return plugin.createTask()
}
