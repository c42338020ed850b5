// The README's commands in a clone, through cmd.exe and Node for Windows.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { JsonTestResults } from 'vitest/node'
import { ROOT } from '../../tools/build/manifest.ts'
import {
  COMMAND_TIMEOUT_MS,
  createClone,
  expectSuccess,
  registryVariables,
  SELECTED_FILES,
  TEST_TIMEOUT_MS,
} from './support/clone.ts'
import { runCommand } from './support/command.ts'
import { download, downloadNode } from './support/downloads.ts'
import { windowsPath, Wine } from './support/wine.ts'

const NPM = 'npm@11.19.1'
const CONTROL = join(import.meta.dirname, 'programs/wine-limits.cjs')
const LMDB_STAND_IN = join(import.meta.dirname, 'programs/lmdb-stand-in.cjs')
const CONTROL_TIMEOUT_MS = 45_000

/** For each feature that Wine lacks: the control program's result, and the tests that need it. */
const LIMITS = [
  {
    feature: 'junctions',
    result: { code: 1, output: expect.stringMatching(/^started\n[^]*ENOTSUP/) },
    tests: [{ file: 'test/unit/scenarios/sandbox/modules/known-packages.test.ts', name: /./ }],
  },
  {
    feature: 'lmdb',
    // Opening a store usually hangs, but can also crash.
    result: { code: expect.toSatisfy((code) => code !== 0), output: 'started\n' },
    tests: [
      { file: 'test/smoke/platform/streams.test.ts', name: /state store/ },
      { file: 'test/unit/platform/streams/dsl/golden.test.ts', name: /on LMDB/ },
      { file: 'test/unit/platform/streams/state/lmdb-storage.test.ts', name: /./ },
      { file: 'test/unit/platform/streams/state/store-model.test.ts', name: /^lmdb / },
      { file: 'test/unit/scenarios/sandbox/files/lmdb-module.test.ts', name: /^lmdb / },
    ],
  },
]

const { home, clone } = createClone()
// Under Wine, a test worker can take longer to write Node's compile cache than vitest waits.
const env: NodeJS.ProcessEnv = { ...registryVariables(), NODE_DISABLE_COMPILE_CACHE: '1' }
let wine: Wine

function run(line: string, variables = {}) {
  return wine.run(['cmd', '/c', line], {
    cwd: clone,
    env: { ...env, ...variables },
    timeoutMs: COMMAND_TIMEOUT_MS,
  })
}

/** Node's package on npm has no npm, and Wine's cmd.exe prints a comment of the original npm.cmd. */
async function installNpm() {
  const main = join(await download('npm-package', NPM), 'bin/npm-cli.js')
  writeFileSync(join(home, 'npm.cmd'), `@node.exe "${windowsPath(main)}" %*\r\n`)

  env['WINEPATH'] = [home, await downloadNode('win-x64')].map(windowsPath).join(';')
}

function readFailures(report: string) {
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as JsonTestResults

  return testResults.flatMap(({ name: path, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status === 'failed')
      .map(({ fullName, failureMessages }) => ({
        file: path.slice(windowsPath(clone).length + 1),
        name: fullName,
        message: failureMessages?.[0],
      })),
  )
}

function covers(entry: { file: string; name: RegExp }, test: { file: string; name: string }) {
  return entry.file === test.file && entry.name.test(test.name)
}

beforeAll(async () => {
  wine = await Wine.start('José Silva')
  await installNpm()

  expectSuccess(await run('npm ci'), /added \d+ packages/)
}, TEST_TIMEOUT_MS)

afterAll(() => wine[Symbol.asyncDispose]())

describe.each(LIMITS)('the control program for $feature', ({ feature, result }) => {
  it('works on Linux', async () => {
    expectSuccess(
      await runCommand(process.execPath, [CONTROL, feature], { cwd: ROOT, env: { TMPDIR: home } }),
      /^started\nworks\n$/,
    )
  })

  it('fails under Wine', async () => {
    // Only the end of its prefix stops a program that hangs.
    await using own = await Wine.start()
    expectSuccess(await own.run(['node', '--version']), /^v/)

    const options = { cwd: clone, timeoutMs: CONTROL_TIMEOUT_MS }
    expect(await own.run(['node', windowsPath(CONTROL), feature], options)).toEqual(result)
  })
})

describe('a clone under Wine', { timeout: TEST_TIMEOUT_MS }, () => {
  it('passes npm run scenario failover, with a stand-in for LMDB', async () => {
    const preload = { NODE_OPTIONS: `--require "Z:${LMDB_STAND_IN}"` }

    expectSuccess(await run('npm run scenario failover', preload), /verdict: pass/)
  })

  it('passes npm test, apart from the tests that need a feature that Wine lacks', async () => {
    // Without the addon, a test that opens LMDB fails instead of hanging.
    rmSync(join(clone, 'node_modules/@lmdb'), { recursive: true })
    const report = join(home, 'report.json')
    const flags = '--reporter ./tools/tests/reporter.ts --reporter json --outputFile ../report.json'

    const { code, output } = await run(`npm test -- ${SELECTED_FILES.join(' ')} ${flags}`)
    if (!existsSync(report)) throw new Error(`npm test ended with ${code}:\n${output}`)
    process.stdout.write(
      output.slice(output.lastIndexOf('Slowest files')).replaceAll(/^(?=.)/gm, 'Wine: '),
    )

    const failures = readFailures(report)
    const listed = LIMITS.flatMap(({ tests }) => tests).filter(
      ({ file }) => SELECTED_FILES.length === 0 || SELECTED_FILES.includes(file),
    )
    expect({
      unlistedFailures: failures.filter((test) => !listed.some((entry) => covers(entry, test))),
      unusedEntries: listed.filter((entry) => !failures.some((test) => covers(entry, test))),
    }).toEqual({ unlistedFailures: [], unusedEntries: [] })

    // The summary also counts failed imports, failed hooks and unhandled errors.
    expect(output).toMatch(new RegExp(`^[1-9]\\d* passed, ${failures.length} failed`, 'm'))
  })
})
