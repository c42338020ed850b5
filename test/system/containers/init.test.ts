import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, describe, it } from 'vitest'
import { skipWithout } from '../../support/platform.ts'
import { isAlive, kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { loadGenerated } from '../../unit/scenarios/chaos/init/load-generated.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-init-'))
afterAll(() => rmSync(directory, { recursive: true }))

describe('kafkette init', { timeout: 60_000 }, () => {
  it('writes a scenario for the topics that the application uses, and stops it', async ({
    expect,
  }) => {
    skipWithout('POSIX tools')

    const file = join(directory, 'billing.mjs')
    const command = [
      'sh',
      '-c',
      'echo "pid $$"; exec "$0" examples/chaos/acks-1/fixed.mjs',
      process.execPath,
    ]
    const { code, stdout, stderr } = await kafkette(
      'init',
      file,
      '--brokers',
      '1',
      '--verbose',
      '--',
      ...command,
    ).end()
    expect(code, stderr).toBe(0)
    expect(stdout).toContain('consumes "orders" and produces to "invoices"')
    expect(stdout).toContain(`npx kafkette scenario ${file}`)
    expect(isAlive(Number(/pid (\d+)/.exec(stderr)?.[1]))).toBe(false)
    expect(await loadGenerated(file, readFileSync(file, 'utf8'))).toMatchObject({
      cluster: { brokers: 1 },
      app: { command, cwd: resolve('.') },
      input: 'orders',
      baseline: true,
      expect: { output: 'invoices', guarantee: 'at-least-once' },
    })
  })

  it('does not overwrite a file', async ({ expect }) => {
    const file = join(directory, 'mine.mjs')
    writeFileSync(file, 'mine')
    const { code, stderr } = await runKafkette('init', file, '--', 'true')
    expect([code, readFileSync(file, 'utf8')]).toEqual([2, 'mine'])
    expect(stderr).toContain('--force')
  })
})
