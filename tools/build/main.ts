// `npm run build`. For the layout of `dist`, see docs/decisions/0020-bundled-dependencies.md.
import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeBundle } from './bundle.ts'
import { bundledLicenses } from './bundled-licenses.ts'
import { writeCommonJsEntries } from './commonjs-entries.ts'
import { writeDashboard } from './dashboard.ts'
import { writeDeclarations } from './declarations.ts'
import { DIST, ROOT } from './manifest.ts'

/** Files that the sources read at run time. */
const DATA_FILES = ['broker/config/config-documentation.json', 'launch/apache-kafka/pom.xml']

for (const stale of [DIST, join(ROOT, 'node_modules/.cache/kafkette')]) {
  rmSync(stale, { recursive: true, force: true })
}
writeDeclarations()
const chunks = await writeBundle()
const modules = [...chunks.flatMap(({ moduleIds }) => moduleIds), ...(await writeDashboard())]
writeFileSync(join(DIST, 'THIRD-PARTY-NOTICES.txt'), bundledLicenses(modules))
await writeCommonJsEntries(chunks)
for (const file of DATA_FILES) cpSync(join(ROOT, file), join(DIST, file))
