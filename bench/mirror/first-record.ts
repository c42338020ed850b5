import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { BUILT_MAIN } from '../support/contenders.ts'
import { median, type NamedFigures } from '../support/figures.ts'
import { showProgress } from '../support/progress.ts'

const CHILD = join(import.meta.dirname, 'first-record-process.ts')
const BUILT_FIXTURE = new URL('../fixture/index.js', BUILT_MAIN)

/** Links two clusters in each of `starts` new processes. The first may have no code cache. */
export function firstRecordTimes(starts: number): ReadonlyMap<string, NamedFigures> {
  const runs = Array.from({ length: starts }, (_, index) => {
    showProgress(`First record: process ${index + 1} of ${starts}`)
    const output = execFileSync(process.execPath, [CHILD, BUILT_FIXTURE.href], { encoding: 'utf8' })
    return JSON.parse(output) as NamedFigures
  })
  const column = (summarize: (values: number[]) => number): NamedFigures =>
    Object.fromEntries(
      Object.keys(runs[0]!).map((name) => [name, summarize(runs.map((run) => run[name]!))]),
    )
  return new Map([
    ['first process', runs[0]!],
    ['median', column(median)],
    ['maximum', column((values) => Math.max(...values))],
  ])
}
