// Runs before a `kafkette` command in a clone. If there is no build, it bundles the sources without
// the start-up passes, the dashboard or the declarations. That is quicker than stripping types in
// every broker process, and it lets a user's files import `kafkette`.
import { join } from 'node:path'
import { hasBundle, PLAIN_BUNDLE_STAMP } from './current-main.ts'
import { copyDataFiles } from './data-files.ts'
import { tryLockDist } from './dist-lock.ts'
import { DIST, writeOutput } from './manifest.ts'

// Only one of several concurrent commands gets the lock. The others run the sources.
if (tryLockDist() && !hasBundle()) {
  const { bundleSources } = await import('./bundle.ts')
  const { writeCommonJsEntries } = await import('./commonjs-entries.ts')
  const { writeLibraries } = await import('./libraries.ts')

  const chunks = await bundleSources()
  for (const { fileName, code } of chunks) writeOutput(join(DIST, fileName), code)

  await Promise.all([writeLibraries(chunks), writeCommonJsEntries(chunks)])
  copyDataFiles()
  writeOutput(PLAIN_BUNDLE_STAMP, '')
}
