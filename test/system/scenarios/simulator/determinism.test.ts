import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { simFailover } from '../../../support/sim/sim-failover.ts'

describe('failover in simulation', { timeout: 240_000 }, () => {
  it('gives the same trace in fresh processes, in another time zone and locale, with a small heap', () => {
    const script = fileURLToPath(
      new URL('../../../support/sim/print-sim-trace.ts', import.meta.url),
    )
    const hashOf = (env: Record<string, string>, flags: readonly string[]): string =>
      execFileSync(process.execPath, [...flags, script, '7'], {
        env: { ...process.env, ...env },
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'ignore'],
      }).trim()
    const here = simFailover(7, { losesUnsynced: false }).hash
    expect(hashOf({ TZ: 'UTC', LANG: 'C' }, [])).toBe(here)
    expect(
      hashOf({ TZ: 'Asia/Kathmandu', LANG: 'de_DE.UTF-8' }, ['--max-old-space-size=128']),
    ).toBe(here)
  })
})
