// `npm run build`. For the layout of `dist`, see docs/decisions/0020-bundled-dependencies.md.
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { writeBundle } from './bundle.ts'
import { bundledLicenses } from './bundled-licenses.ts'
import { writeCommonJsEntries } from './commonjs-entries.ts'
import { addCompileHints } from './compile-hints.ts'
import { isBuildCurrent, NOTICES } from './current-main.ts'
import { writeDashboard } from './dashboard.ts'
import { addDeclarations } from './declarations.ts'
import { writeLibraries } from './libraries.ts'
import { DIST, ROOT } from './manifest.ts'
import { writePackageSbom } from './sbom.ts'

/** Files that the sources read at run time. */
const DATA_FILES = [
  'broker/config/config-documentation.json',
  'launch/apache-kafka/pom.xml',
  'launch/apache-kafka/connect-pom.xml',
]

const { values: flags } = parseArgs({
  options: {
    'if-stale': { type: 'boolean', default: false },
    // Only an installed package needs them.
    'no-declarations': { type: 'boolean', default: false },
  },
})

if (!flags['if-stale'] || !isBuildCurrent()) await build()
if (!flags['no-declarations']) addDeclarations()

async function build(): Promise<void> {
  for (const stale of [DIST, join(ROOT, 'node_modules/.cache/kafkette')]) {
    rmSync(stale, { recursive: true, force: true })
  }
  const chunks = await writeBundle()
  const modules = [
    ...chunks.flatMap(({ moduleIds }) => moduleIds),
    ...(await writeLibraries(chunks)),
    ...(await writeDashboard()),
  ]
  await writeCommonJsEntries(chunks)
  for (const file of DATA_FILES) cpSync(join(ROOT, file), join(DIST, file))
  addCompileHints()
  writePackageSbom(modules)
  writeFileSync(NOTICES, bundledLicenses(modules))
}
