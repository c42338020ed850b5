// The README's commands in a clone, without root and with a TMPDIR behind a link, as on macOS.
import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, it } from 'vitest'
import {
  COMMAND_TIMEOUT_MS,
  createClone,
  expectSuccess,
  registryVariables,
  SELECTED_FILES,
  systemPath,
  TEST_TIMEOUT_MS,
} from './support/clone.ts'
import { runCommand } from './support/command.ts'

const NOBODY = 65_534
const isRoot = process.getuid!() === 0

const { home, clone } = createClone()
const env = {
  ...registryVariables(),
  PATH: systemPath(),
  HOME: home,
  TMPDIR: join(home, 'tmp'),
}

function run(...command: string[]) {
  const user = isRoot ? [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : []
  return runCommand('setpriv', [...user, ...command], {
    cwd: clone,
    env,
    timeoutMs: COMMAND_TIMEOUT_MS,
  })
}

beforeAll(async () => {
  mkdirSync(join(home, 'private/tmp'), { recursive: true })
  symlinkSync('private/tmp', env.TMPDIR)
  if (isRoot) execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, home])

  expectSuccess(await run('id', '-u'), /^[1-9]/)
  expectSuccess(await run('npm', 'ci'), /added \d+ packages/)
}, TEST_TIMEOUT_MS)

describe('the clone of an unprivileged user', { timeout: TEST_TIMEOUT_MS }, () => {
  it('passes npm run scenario failover', async () => {
    expectSuccess(await run('npm', 'run', 'scenario', 'failover'), /verdict: pass/)
  })

  it('passes npm test', async () => {
    expectSuccess(await run('npm', 'test', '--', ...SELECTED_FILES), /\d+ passed, 0 failed/)
  })
})
