import { createRequire } from 'node:module'

const require = createRequire(import.meta.url)

/** Loads a CommonJS package on first use, so that clusters that never need it start faster. */
export function lazyPackage<Package>(name: string): () => Package {
  let loaded: Package | null = null
  return () => (loaded ??= require(name) as Package)
}
