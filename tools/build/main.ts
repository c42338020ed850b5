// `npm run build`. The layout of `dist` is explained in docs/decisions/0020-bundled-dependencies.md.
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { writeBundle } from './bundle.ts'
import { writeCommonJsEntries } from './commonjs-entries.ts'
import { writeDeclarations } from './declarations.ts'
import { DIST, ROOT } from './manifest.ts'

for (const stale of [DIST, join(ROOT, 'node_modules/.cache/kafkette')]) {
  rmSync(stale, { recursive: true, force: true })
}
writeDeclarations()
await writeBundle()
await writeCommonJsEntries()
