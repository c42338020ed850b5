// Runs before a `kafkette` command in a clone. If there is no build, it bundles the sources without
// the start-up passes, the dashboard or the declarations. That is quicker than stripping types in
// every broker process, and it lets a user's files import `kafkette`.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { PLAIN_BUNDLE_STAMP } from './current-main.ts'
import { copyDataFiles } from './data-files.ts'
import { DIST, writeOutput } from './manifest.ts'

// Only one of several concurrent commands creates the directory. The others run the sources.
mkdirSync(DIST, { recursive: true })
const isFirst = mkdirSync(join(DIST, 'chunks'), { recursive: true }) !== undefined

if (isFirst) {
  const { bundleSources } = await import('./bundle.ts')
  const { writeCommonJsEntries } = await import('./commonjs-entries.ts')
  const { writeLibraries } = await import('./libraries.ts')

  const chunks = await bundleSources()
  for (const { fileName, code } of chunks) writeOutput(join(DIST, fileName), code)

  await Promise.all([writeLibraries(chunks), writeCommonJsEntries(chunks)])
  copyDataFiles()
  writeOutput(PLAIN_BUNDLE_STAMP, '')
}
