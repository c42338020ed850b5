// Some code of `kafkette server` starts only under load, and depends on details of the Node release.
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { eventually } from '../support/eventually.ts'
import { LoadedServer } from '../support/process/loaded-server.ts'
import { CORE } from '../support/tiers/core-tests.ts'
import { nodeDirectory, workspace } from './support/workspace.ts'

const ROUNDS = 50
const SMALL_BATCHES = 300
/** A server whose scan thread keeps its discarded zlib contexts needs about 400 MiB, and others 200. */
const RESIDENT_MIB_MAX = 300

it.each([22, 26] as const)(
  'kafkette server keeps its data and bounds its memory under load on Node %i',
  CORE,
  async (major) => {
    await using server = await LoadedServer.start({
      main: workspace('shared/node_modules/kafkette/dist/cli/main.js'),
      node: join(nodeDirectory(major), 'node'),
    })

    const started = await eventually(async () => {
      await server.produce(1)
      const report = await server.report()
      expect(report.threadWrites).toBeGreaterThan(0)
      expect(report.threadScans).toBeGreaterThan(0)
      return report
    })

    for (let round = 0; round < ROUNDS; round += 1) await server.produce(SMALL_BATCHES)
    await server.expectIntactLogs()

    const { threadWrites, threadScans, peakResidentMiB } = await server.report()
    expect(threadWrites - started.threadWrites).toBeGreaterThan(ROUNDS / 2)
    expect(threadScans - started.threadScans).toBeGreaterThan((ROUNDS * SMALL_BATCHES) / 2)
    expect(peakResidentMiB).toBeLessThan(RESIDENT_MIB_MAX)
    expect(server.output).not.toMatch(/Warning/)
  },
)
