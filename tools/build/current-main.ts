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
]

export const SOURCE_MAIN: string = join(ROOT, 'cli/main.ts')

/**
 * The CLI's entry point: the built one if no source is newer, or else the source. The build starts
 * several times faster, because Node has no modules to resolve and no types to strip.
 */
export function currentMain(): string {
  const built = join(DIST, 'cli/main.js')
  const builtMs = statSync(built, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const isCurrent = SOURCES.every((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).every(
      (file) => statSync(join(ROOT, folder, file)).mtimeMs < builtMs,
    ),
  )
  return isCurrent ? built : SOURCE_MAIN
}
