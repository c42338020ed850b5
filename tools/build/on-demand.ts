// A clone has no build after `npm ci`. Commands and tools build the part that they need.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { hasBundle, isBuildCurrent, isNewerThanSources } from './current-main.ts'
import { DIST, ROOT } from './manifest.ts'

/** Brings `dist` up to date, apart from the declarations. */
export function ensurePackage(): void {
  if (!isBuildCurrent()) runBuild('the package', 'tools/build/main.ts', '--no-declarations')
}

/** Brings the dashboard's assets up to date. The sources read them from `dist` too. */
export function ensureDashboard(): void {
  const lastAsset = join(DIST, 'dashboard/worker.js.gz')
  if (!isNewerThanSources(lastAsset)) runBuild('the dashboard', 'tools/build/dashboard.ts')
}

/** Writes the plain bundle, unless `dist` has a bundle of any age. */
export function ensureBundle(): void {
  if (!hasBundle()) runScript('tools/build/plain-bundle.ts')
}

function runBuild(description: string, script: string, ...args: readonly string[]): void {
  process.stderr.write(`Building ${description}...\n`)
  runScript(script, ...args)
}

/** Leaves standard output to the command, which may print JSON. */
function runScript(script: string, ...args: readonly string[]): void {
  execFileSync(process.execPath, [join(ROOT, script), ...args], {
    stdio: ['ignore', process.stderr, process.stderr],
  })
}
