// `npm run build`. For the layout of `dist`, see docs/decisions/0020-bundled-dependencies.md.
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { writeBundle } from './bundle.ts'
import { writeCommonJsEntries } from './commonjs-entries.ts'
import { writeDeclarations } from './declarations.ts'
import { DIST, ROOT } from './manifest.ts'

/** Files that the sources read at run time. */
const DATA_FILES = ['broker/config/config-documentation.json', 'chaos/apache-kafka/pom.xml']

for (const stale of [DIST, join(ROOT, 'node_modules/.cache/kafkette')]) {
  rmSync(stale, { recursive: true, force: true })
}
writeDeclarations()
await writeCommonJsEntries(await writeBundle())
for (const file of DATA_FILES) cpSync(join(ROOT, file), join(DIST, file))
