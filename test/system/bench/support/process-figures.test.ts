import { expect, it } from 'vitest'
import { peakResidentMib, usageFromPs } from '../../../../bench/support/process-figures.ts'

it("reads a process's memory and CPU time from ps", () => {
  const { residentMib, cpuMs } = usageFromPs(process.pid)
  const { user, system } = process.cpuUsage()
  expect(residentMib / (process.memoryUsage.rss() / 2 ** 20)).toBeCloseTo(1, 0)
  // On Linux, ps reports whole seconds.
  expect(Math.abs(cpuMs - (user + system) / 1000)).toBeLessThan(2000)
})

it.runIf(process.platform === 'linux')("reads a process's peak memory", () => {
  const peakMib = process.resourceUsage().maxRSS / 1024
  expect(peakResidentMib(process.pid) / peakMib).toBeCloseTo(1, 0)
})
