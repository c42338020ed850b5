/** In a clone, this variable makes child processes run `dist`, which starts several times faster. */
export const BUILT_PROGRAMS_VARIABLE = 'KAFKETTE_BUILT_PROGRAMS'

/**
 * The entry point of one of our child processes. `path` is relative to `moduleUrl`, and has no
 * extension. tools/build/bundle.ts must list the program, unless it is not published:
 * its `path` then ends in `.ts`.
 */
export function programUrl(path: string, moduleUrl: string): URL {
  if (path.endsWith('.ts')) return new URL(path, moduleUrl)

  const script = new URL(`${path}.js`, moduleUrl)
  if (!moduleUrl.endsWith('.ts')) return script
  if (process.env[BUILT_PROGRAMS_VARIABLE] === undefined) return new URL(`${path}.ts`, moduleUrl)

  const root = new URL('../../', import.meta.url).href
  return new URL(`dist/${script.href.slice(root.length)}`, root)
}
