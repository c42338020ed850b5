// `npm run scenario`. A scenario starts several processes, each of which would have to strip and
// compile the sources, so this runs the built package whenever that is up to date.
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { DIST, ROOT } from './build/manifest.ts'

const SOURCES = ['src', 'broker', 'connect', 'checker', 'fixture', 'chaos', 'scenarios', 'cli']

const built = join(DIST, 'cli/main.js')
const builtMs = statSync(built, { throwIfNoEntry: false })?.mtimeMs ?? 0
const isFresh = SOURCES.every((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).every(
    (file) => statSync(join(ROOT, folder, file)).mtimeMs < builtMs,
  ),
)
// Mutants patch the sources, so negative controls need those.
const main = isFresh && !process.argv.includes('--twins') ? built : join(ROOT, 'cli/main.ts')
process.argv.splice(2, 0, 'scenario')
await import(pathToFileURL(main).href)
