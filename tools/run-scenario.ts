// `npm run scenario`, which is `kafkette scenario` for the code in this checkout.
import { pathToFileURL } from 'node:url'
import { currentMain, SOURCE_MAIN } from './build/current-main.ts'

// Mutants patch the sources, so negative controls need those.
const main = process.argv.includes('--twins') ? SOURCE_MAIN : currentMain()
process.argv.splice(2, 0, 'scenario')
await import(pathToFileURL(main).href)
