// Runs a service while the runner believes that it is on Windows.
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { productionFaults, runScenario, type Cluster } from '../../../scenarios/chaos/index.ts'
import { skipWithout } from '../../support/platform.ts'
import { override } from '../../support/ports/windows-fs.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

const SERVICE = join(
  import.meta.dirname,
  '../../../examples/chaos/commit-before-processing/fixed.mjs',
)

async function listMembers(cluster: Cluster): Promise<readonly string[]> {
  const { state, members } = await cluster.admin.groups.describe('billing')
  return state === 'Stable' ? members.map(({ memberId }) => memberId) : []
}

it('claims no SIGTERM, and keeps the member of a surviving instance', async () => {
  skipWithout('/proc')
  using folder = new ServerFolder()
  // Any other name would be run through cmd.exe.
  const node = join(folder.path, 'node.exe')
  fs.symlinkSync(process.execPath, node)
  const { readFile } = fs.promises
  override(fs.promises, {
    readFile: async (path: string, encoding: 'utf8') =>
      typeof path === 'string' && path.startsWith('/proc/net') ? '' : readFile(path, encoding),
  })

  const lines: string[] = []
  let before: readonly string[] = []
  let survivors = 0
  const { runs } = await runScenario(
    {
      cluster: { brokers: 1 },
      app: { command: [node, SERVICE], instances: 2 },
      input: 'orders',
      timeout: '2m',
      ready: async (cluster) => {
        await expect
          .poll(async () => (before = await listMembers(cluster)), { timeout: 100_000 })
          .toHaveLength(2)
        override(process, { platform: 'win32' })
      },
      faults: (seed, scenario) => [
        ...productionFaults({ kinds: ['app-stop'] })(seed, scenario),
        { fault: 'kill', target: 'app', before: 'OffsetCommit', optional: true },
        { fault: 'kill', target: 'app' },
      ],
      settle: async (cluster) => {
        const { members } = await cluster.admin.groups.describe('billing')
        survivors = members.filter(({ memberId }) => before.includes(memberId)).length
      },
      expect: { output: 'invoices', guarantee: 'at-least-once' },
    },
    { shrink: 0, onProgress: ({ text }) => lines.push(text) },
  )

  expect(runs[0]).toMatchObject({
    verdict: 'pass',
    error: null,
    coverage: [{ kind: 'app-stop', fired: 0, missed: 'Windows has no SIGTERM' }],
  })
  expect(runs[0]!.untested).toContainEqual(expect.stringMatching(/OffsetCommit.*which instance/))
  expect(runs[0]!.untested).toContainEqual(expect.stringContaining('while it shuts down'))
  expect(lines).toContain('Instance 1 is killed, to show that it has finished')
  expect(lines.join()).not.toContain('SIGTERM')
  expect(survivors).toBe(1)
}, 300_000)
