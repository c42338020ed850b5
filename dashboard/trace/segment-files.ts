import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isInternalTopic } from '../../broker/index.ts'
import type { NodePlan } from '../../fixture/node/node-plan.ts'

const MAX_COPIED_BYTES = 32 * 1024 * 1024

/** The segments among the files of a log, oldest first. */
export function segmentNames(names: readonly string[]): readonly string[] {
  return names.filter((name) => /^\d+\.log$/.test(name)).sort()
}

/** Reads the segments of the smallest logs on disk. The keys are the logs' directories. */
export function copySegments(plans: readonly NodePlan[]): ReadonlyMap<string, readonly Buffer[]> {
  const copies = new Map<string, readonly Buffer[]>()
  try {
    const logs = plans.flatMap(({ directories }) => directories ?? []).flatMap(listLogs)
    let total = 0
    for (const { directory, paths, bytes } of logs.sort((a, b) => a.bytes - b.bytes)) {
      total += bytes
      if (total > MAX_COPIED_BYTES) break
      copies.set(
        directory,
        paths.map((path) => readFileSync(path)),
      )
    }
  } catch {
    // The cluster must still stop. A trace names each log that it lacks.
  }
  return copies
}

interface LogFiles {
  readonly directory: string
  readonly paths: readonly string[]
  readonly bytes: number
}

function listLogs(root: string): readonly LogFiles[] {
  return readdirSync(root).flatMap((name) => {
    const topic = /^(.+)-\d+$/.exec(name)?.[1]
    if (topic === undefined || isInternalTopic(topic)) return []

    const directory = join(root, name)
    const paths = segmentNames(readdirSync(directory)).map((each) => join(directory, each))
    return { directory, paths, bytes: paths.reduce((sum, path) => sum + statSync(path).size, 0) }
  })
}
