// `npm run kafkette`, `npm run scenario` and `npm run demo`, which run a `kafkette` command on the
// code in this checkout.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  isBuildCurrent,
  isNewerThanSources,
  PLAIN_BUNDLE_STAMP,
  SOURCE_MAIN,
} from './build/current-main.ts'
import { DIST } from './build/manifest.ts'
import { ensureBundle, ensureDashboard } from './build/on-demand.ts'

const words = process.argv.slice(2)

ensureBundle()

const hasPage = words[0] === 'demo' || words.some((word) => /^--(html|dashboard)/.test(word))
if (hasPage) ensureDashboard()

// Mutants patch the sources, so negative controls need those.
const hasControls = words.some((word) => ['--negative-controls', '--twins'].includes(word))
const isBundled = isBuildCurrent() || isNewerThanSources(PLAIN_BUNDLE_STAMP)
const main = isBundled && !hasControls ? join(DIST, 'cli/main.js') : SOURCE_MAIN
await import(pathToFileURL(main).href)
