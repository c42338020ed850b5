// `npm run scenario` and `npm run demo`, which run a `kafkette` command on the code in this checkout.
import { pathToFileURL } from 'node:url'
import { currentMain, SOURCE_MAIN } from './build/current-main.ts'

// Mutants patch the sources, so negative controls need those.
const hasControls = process.argv.some((word) => ['--negative-controls', '--twins'].includes(word))
const main = hasControls ? SOURCE_MAIN : currentMain()
await import(pathToFileURL(main).href)
