import { join } from 'node:path'
import { ENTRY_POINTS, ROOT } from './build/manifest.ts'

/** Maps each name that users import, such as `kafkette/vitest`, to its source file. */
export function packageSources(): ReadonlyMap<string, string> {
  return new Map(ENTRY_POINTS.map(({ specifier, path }) => [specifier, join(ROOT, `${path}.ts`)]))
}
