import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import {
  LaunchedProcess,
  type ProcessResult,
} from '../../../../fixture/launch/process/launched-process.ts'
import { ROOT } from '../../../../tools/build/manifest.ts'

const LINKED = ['node_modules/vitest', 'test/support', 'tools']
const IMPORTS = "import { afterAll, describe, expect, it, onTestFinished } from 'vitest'\n"

/** Runs an npm test script, with this repository's config, on a suite that has only `files`. */
export function runSampleSuite(
  files: Readonly<Record<string, string>>,
  ...args: readonly string[]
): Promise<ProcessResult> {
  const root = mkdtempSync(join(tmpdir(), 'kafkette-suite-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const prepare = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    return join(root, path)
  }

  for (const path of LINKED) symlinkSync(join(ROOT, path), prepare(path), 'junction')
  for (const [path, text] of Object.entries(files)) writeFileSync(prepare(path), IMPORTS + text)
  const manifest = { type: 'module', scripts: { 'build:stale': 'echo' } }
  writeFileSync(prepare('package.json'), JSON.stringify(manifest))
  const config = JSON.stringify(join(ROOT, 'vitest.config.ts'))
  writeFileSync(prepare('vitest.config.js'), `export { default } from ${config}`)

  return new LaunchedProcess([process.execPath, 'tools/tests/main.ts', ...args], {
    name: 'sample suite',
    cwd: root,
    env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, TEST_TIMES: undefined },
    maxOutputChars: Infinity,
  }).exited
}
