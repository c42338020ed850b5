import { createRequire } from 'node:module'

// Deno resolves a relative path only from a directory that exists, which `dist/src/base` does not.
const require = createRequire(new URL('../../index.js', import.meta.url).href)

/** The build lists the packages that it has copied to `dist/libraries`. */
const BUNDLED: readonly string[] = []

/**
 * Loads a CommonJS package on first use, so that clusters that never need it start faster. Pass a
 * string literal: the build looks for these calls to decide what to bundle.
 */
export function lazyPackage<Package>(specifier: string): () => Package {
  let loaded: Package | null = null
  return () => (loaded ??= require(locate(specifier)) as Package)
}

/** The path of a package's data file, which tools/build/libraries.ts must list. */
export function packageFilePath(specifier: string): string {
  return require.resolve(locate(specifier))
}

function locate(specifier: string): string {
  const isBundled = BUNDLED.some((name) => `${specifier}/`.startsWith(`${name}/`))
  return isBundled ? `./libraries/${specifier}` : specifier
}
