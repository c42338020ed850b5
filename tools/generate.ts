/** `npm run generate`: rewrites every generated file. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readResults } from '../bench/published/results.ts'
import { apiCoverage } from './api-coverage.ts'
import { apiRoutes } from './api-routes.ts'
import { benchmarkChart, benchmarkReference, withFigures } from './benchmark-reference.ts'
import { catalogueReference } from './catalogue-reference.ts'
import { causeReference } from './cause-reference.ts'
import { cliReference } from './cli-reference.ts'
import { connectSettings } from './connect-settings.ts'
import { connectorSettingsPage } from './connector-settings.ts'
import { controlApi, openApiFile } from './control-api.ts'
import { errorReference } from './error-reference.ts'
import { eventKinds, eventReference } from './event-reference.ts'
import { faultReference, kindSummaries } from './fault-reference.ts'
import { findingReference } from './finding-reference.ts'
import { generateConfigKeys } from './generate-configs.ts'
import { invariantReference } from './invariant-reference.ts'
import { metricReference } from './metric-reference.ts'
import { mutantReference } from './mutant-reference.ts'
import { generateProtocol } from './protocol-files.ts'
import { settingReference } from './setting-reference.ts'
import { transcriptReference } from './transcripts/transcript-reference.ts'

const ROOT = join(import.meta.dirname, '..')
/** Folders that contain only generated files. */
const OWNED_FOLDERS = ['src/wire/messages', 'src/wire/records']

const results = readResults()
const files = generateProtocol()
files.set('broker/api/index.ts', apiRoutes())
files.set('broker/config/config-keys.ts', generateConfigKeys())
files.set('docs/reference/api-coverage.md', apiCoverage())
files.set('docs/reference/cli.md', await cliReference())
files.set('docs/reference/connect-settings.md', connectSettings())
files.set('docs/reference/connectors/settings.md', connectorSettingsPage())
files.set('docs/reference/settings.md', settingReference())
files.set('docs/reference/control-api.md', controlApi())
files.set('docs/reference/openapi.json', openApiFile())
files.set('docs/reference/faults.md', faultReference())
files.set('docs/reference/invariants.md', invariantReference())
files.set('docs/reference/mutants.md', mutantReference())
files.set('docs/reference/transcripts.md', await transcriptReference())
files.set('docs/reference/errors.md', errorReference())
files.set('docs/reference/events.md', eventReference())
files.set('docs/reference/causes.md', causeReference())
files.set('docs/reference/findings.md', findingReference())
files.set('docs/reference/catalogue.md', catalogueReference())
files.set('docs/reference/metric-names.md', await metricReference())
files.set('docs/reference/benchmarks.md', benchmarkReference(results))
files.set('docs/pictures/benchmarks.svg', benchmarkChart(results))
files.set('README.md', withFigures(readFileSync(join(ROOT, 'README.md'), 'utf8'), results))
files.set('fixture/watch/event-kinds.ts', eventKinds())
files.set('scenarios/chaos/faults/kind-summaries.ts', kindSummaries())
for (const folder of OWNED_FOLDERS) {
  mkdirSync(join(ROOT, folder), { recursive: true })
  for (const name of readdirSync(join(ROOT, folder))) {
    if (!files.has(`${folder}/${name}`)) rmSync(join(ROOT, folder, name))
  }
}
for (const [path, text] of files) {
  mkdirSync(dirname(join(ROOT, path)), { recursive: true })
  writeFileSync(join(ROOT, path), text)
}
console.log(`${files.size} files written`)
