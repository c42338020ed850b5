// `npm run kafkette`, `npm run scenario` and `npm run demo`, which run a `kafkette` command on the
// code in this checkout. Most commands need no build.
import { existsSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { currentMain, NOTICES, SOURCE_MAIN } from './build/current-main.ts'
import { ensureDashboard, ensurePackage } from './build/on-demand.ts'

const words = process.argv.slice(2).flatMap((word) => word.split('='))

// A user's scenario, lesson, plugin or application may import `kafkette`, which resolves to `dist`.
const hasUserFile = words.some((word) => /[./\\]/.test(word) && existsSync(word))
if (hasUserFile && !existsSync(NOTICES)) ensurePackage()

const hasPage = words[0] === 'demo' || words.some((word) => /^--(html|dashboard)/.test(word))
if (hasPage) ensureDashboard()

// Mutants patch the sources, so negative controls need those.
const hasControls = words.some((word) => ['--negative-controls', '--twins'].includes(word))
const main = hasControls ? SOURCE_MAIN : currentMain()
await import(pathToFileURL(main).href)
