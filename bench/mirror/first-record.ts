import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { BUILT_MAIN } from '../support/contenders.ts'
import type { NamedFigures } from '../support/figures.ts'
import type { Measurement } from '../support/measurement.ts'
import { showProgress } from '../support/progress.ts'

const CHILD = join(import.meta.dirname, 'first-record-process.ts')
const BUILT_FIXTURE = new URL('../fixture/index.js', BUILT_MAIN)
/** The keys of the child's output. */
const TITLES = {
  link: 'after linkClusters',
  clusters: 'including both startCluster calls',
  import: 'including the import',
}

/** Links two clusters in each of `starts` new processes. The first may have no code cache. */
export function firstRecordTimes(starts: number): readonly Measurement[] {
  const runs = Array.from({ length: starts }, (_, index) => {
    showProgress(`First record: process ${index + 1} of ${starts}`)
    const output = execFileSync(process.execPath, [CHILD, BUILT_FIXTURE.href], { encoding: 'utf8' })
    return JSON.parse(output) as NamedFigures
  })
  return Object.entries(TITLES).flatMap(([key, title]) => {
    const id = `mirror.first-record.${key}`
    const name = `First mirrored record ${title}`
    const values = runs.map((run) => run[key]!)
    const figure = { id, name, unit: 'ms', better: 'lower', values } as const
    const first = { id: `${id}.first-start`, name: `${name}, first process`, values: [values[0]!] }
    return [figure, { ...figure, ...first }]
  })
}
