// `npm run build`. For the layout of `dist`, see docs/decisions/0020-bundled-dependencies.md.
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { argv, env } from 'node:process'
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

if (!argv.includes('--if-stale') || !isBuildCurrent()) await build()
// Only an installed package needs declarations. `npm ci` in another project may be installing one.
const isCloneInstall = env['npm_command'] === 'ci' && relative(ROOT, env['INIT_CWD'] ?? '') === ''
if (!isCloneInstall) addDeclarations()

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
