import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { manifest } from '../build/manifest.ts'

const IMPORT =
  /^(?:import|export) (?:[\w ,*]*(?:\{[^}]*\} )?from )?'([^']+)'|\bimport\(\s*'([^']+)'/gm

/**
 * Lists what a file imports, including types and dynamic imports. A target is a path in the
 * repository, `node:NAME` or `npm:NAME`. The formatter has put every specifier in single quotes.
 */
export function listImports(file: string, text: string): string[] {
  return [...text.matchAll(IMPORT)].flatMap(([, declared, dynamic]) =>
    resolveSpecifier(file, declared ?? dynamic ?? ''),
  )
}

function resolveSpecifier(importer: string, specifier: string): string[] {
  if (specifier.startsWith('.')) return [posix.join(posix.dirname(importer), specifier)]
  if (isBuiltin(specifier)) return [`node:${specifier.replace(/^node:/, '')}`]

  // A name in the `imports` of package.json stands for one file per platform.
  const files = manifest.imports[specifier]
  if (files !== undefined) return Object.values(files).map((file) => posix.normalize(file))

  return [`npm:${specifier}`]
}
