import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DIST, ROOT } from './manifest.ts'

const SOURCES = [
  'src',
  'broker',
  'connect',
  'connectors',
  'mirror',
  'streams',
  'registry',
  'monitor',
  'observer',
  'simulator',
  'launch',
  'campaigns',
  'lessons',
  'fixture',
  'chaos',
  'scenarios',
  'bench',
  'cli',
  'dashboard',
  'tools/build',
]
const SETTINGS = ['package.json', 'tsconfig.json', 'tsconfig.build.json']
/** The build writes this file last. */
export const NOTICES: string = join(DIST, 'THIRD-PARTY-NOTICES.txt')

export const SOURCE_MAIN: string = join(ROOT, 'cli/main.ts')

/**
 * The CLI's entry point: the built one if no source is newer, or else the source. The build starts
 * several times faster, because Node has no modules to resolve and no types to strip.
 */
export function currentMain(): string {
  return isBuildCurrent() ? join(DIST, 'cli/main.js') : SOURCE_MAIN
}

/** Whether `dist` is complete and newer than every source. Deleting a file changes its folder. */
export function isBuildCurrent(): boolean {
  const builtMs = statSync(NOTICES, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const isOlder = (...path: string[]): boolean => statSync(join(ROOT, ...path)).mtimeMs < builtMs
  return (
    [...SETTINGS, ...SOURCES].every((path) => isOlder(path)) &&
    SOURCES.every((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).every((file) =>
        isOlder(folder, file),
      ),
    )
  )
}
