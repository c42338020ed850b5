// A setup file that measures each test file's CPU time for the reporter.
import { existsSync, readFileSync } from 'node:fs'
import { afterAll } from 'vitest'

const STAT = '/proc/self/stat'
const MS_PER_TICK = 10
const startMs = readCpuMs()

// oxlint-disable-next-line no-empty-pattern -- Vitest requires a destructuring pattern here.
afterAll(({}, file) => {
  file.meta.cpuMs = readCpuMs() - startMs
})

function readCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000 + readChildrenCpuMs()
}

/** Linux adds up the time of the child processes that have exited, as cutime and cstime. */
function readChildrenCpuMs(): number {
  if (!existsSync(STAT)) return 0

  const stat = readFileSync(STAT, 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[13]) + Number(fields[14])) * MS_PER_TICK
}
