import { afterEach, describe, expect, it, vi } from 'vitest'
import { chaosCommand } from '../../../../cli/commands/chaos.ts'
import type { ChaosFlags } from '../../../../cli/scenario/chaos-flags.ts'
import { nextCommand } from '../../../../cli/scenario/next-command.ts'
import { REAL_TIME, type CommandChange } from '../../../../scenarios/chaos/setup/command-change.ts'

afterEach(() => void vi.unstubAllEnvs())

function next(typed: readonly string[], ...changes: readonly CommandChange[]) {
  const parser = chaosCommand()
  parser.parseOptions([...typed])
  const line = { typed, flags: parser.opts<ChaosFlags>(), command: ['node', 'my app.js'] }
  return nextCommand({ ...line, parse: () => ({}) }, changes)
}

describe.skipIf(process.platform === 'win32')('the next command', () => {
  it('drops the flags of a simulation, and keeps all others', () => {
    const typed = '--simulate --input=a --pairs 0 --budget=1m --sink-http --json --seed 3'
    expect(next(typed.split(' '), REAL_TIME).command).toBe(
      "npx kafkette chaos --input a --sink-http --json --seed 3 -- node 'my app.js'",
    )
  })

  it('replaces a single flag or a variable, and repeats other flags', () => {
    const { command } = next('--input a --env A=1 --env B=2 --topic t'.split(' '), {
      add: [
        ['--input', 'b'],
        ['--env', 'A={broker}'],
        ['--topic', "it's"],
      ],
    })
    expect(command).toContain(
      String.raw`--input b --env 'A={broker}' --env B=2 --topic t --topic 'it'\''s' --`,
    )
  })

  it('hides every secret, and says so', () => {
    const { command, reasons } = next([
      '--user=ann:s3cret1',
      '--env=DB_PASSWORD=s3cret2',
      '--workload-header',
      'X-Key: s3cret3',
      '--database',
      'postgres://app:s3cret4@db/shop',
    ])

    expect(command).not.toContain('s3cret')
    expect(command.split('[hidden]')).toHaveLength(5)
    expect(reasons.at(-1)).toBe('Replace [hidden] with the secret.')
  })

  it('refers to the variable that a secret came from', () => {
    const url = 'postgres://app:s3cret@db/shop'
    vi.stubEnv('SHOP_URL', url)

    const { command } = next(['--database', url, '--setup', `psql ${url} -f reset.sql`])
    expect(command).toContain(`--database "$SHOP_URL" --setup 'psql '"$SHOP_URL"' -f reset.sql'`)
  })
})
