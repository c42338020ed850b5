import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, expect } from 'vitest'
import { ROOT } from '../../../tools/build/manifest.ts'
import type { RunResult } from './command.ts'

export const COMMAND_TIMEOUT_MS = 2_400_000
/** A command times out before its test, so that the failure has its output. */
export const TEST_TIMEOUT_MS = COMMAND_TIMEOUT_MS + 60_000

/** CLONE_TESTS limits `npm test` to some test files, which are separated by spaces. */
export const SELECTED_FILES = process.env['CLONE_TESTS']?.split(' ') ?? []

/**
 * Clones the last commit as Git for Windows does by default. Both paths have a space and a
 * non-ASCII letter, and are removed after the tests of the file.
 */
export function createClone() {
  const home = mkdtempSync(join(tmpdir(), 'kafkette José-'))
  afterAll(() => rmSync(home, { recursive: true }))

  const clone = join(home, 'kafkette')
  // With hard links, a change of the clone's owner would also affect this repository.
  const flags = ['--quiet', '--no-hardlinks', '--config', 'core.autocrlf=true']
  execFileSync('git', ['clone', ...flags, ROOT, clone], { stdio: 'pipe' })
  return { home, clone }
}

/** The PATH without the directories that npm adds, because a clone must use its own Node and tools. */
export function systemPath() {
  return process.env['PATH']!.split(delimiter)
    .filter((path) => !/(?:\.bin|node-gyp-bin)$/.test(path))
    .join(delimiter)
}

/** The variables that let another user's npm reach our registry. */
export function registryVariables() {
  const variables: NodeJS.ProcessEnv = {
    NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  }

  for (const name of ['registry', 'cafile']) {
    const value = execFileSync('npm', ['config', 'get', name], { encoding: 'utf8' }).trim()
    if (value !== 'null') variables[`npm_config_${name}`] = value
  }

  return variables
}

export function expectSuccess({ code, output }: RunResult, pattern: RegExp) {
  if (code !== 0) throw new Error(`The command ended with ${code}:\n${output}`)
  expect(output).toMatch(pattern)
}
