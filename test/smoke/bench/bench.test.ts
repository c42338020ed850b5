import { expect, it } from 'vitest'
import type { Report } from '../../../bench/report/report.ts'
import { SOURCE_MAIN } from '../../../tools/build/current-main.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'
import { CliProcess } from '../../support/process/cli-process.ts'

it('measures produce throughput, and reads every record back', async () => {
  const k = await testCluster({ brokers: 1 })
  const line = `bench --bootstrap-server ${k.bootstrapServers} --warm-up 0 --runs 1 --max-bytes 256KiB --json`

  const { code, stdout, stderr } = await new CliProcess(SOURCE_MAIN, line.split(' ')).end()

  expect({ code, stderr }).toMatchObject({ code: 0 })
  const { cases } = JSON.parse(stdout) as Report
  const { details, figures, verification } = cases[0]!.sides[0]!.runs[0]!
  expect(figures.recordsPerSecond).toBeGreaterThan(0)
  expect(verification!.readBackRecords).toBe(details!['records'])
})
