import { realpathSync, statSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { moduleResolve } from 'import-meta-resolve'
import { attempt } from '../../../src/base/attempt.ts'
import type { NodeCommand } from './node-command.ts'
import { isDependency } from './package-scope.ts'
import type { TypeScriptProject } from './typescript-project.ts'

export type RequestKind = 'import' | 'require'

const RUNNER_EXTENSIONS = ['.ts', '.tsx', '.js', '.json']

function isPath(specifier: string): boolean {
  return /^\.\.?([\\/]|$)/.test(specifier) || isAbsolute(specifier)
}

/** Finds a file as tsx and ts-node do: the extension may be missing, or be that of the output. */
function findSource(path: string): string | null {
  const candidates = [
    path.replace(/\.([cm]?)js$/, '.$1ts'),
    path,
    ...RUNNER_EXTENSIONS.map((extension) => path + extension),
    ...RUNNER_EXTENSIONS.map((extension) => join(path, `index${extension}`)),
  ]
  const file = candidates.find((candidate) => attempt(() => statSync(candidate).isFile()))
  return file === undefined ? null : pathToFileURL(realpathSync(file)).href
}

/** Node's module resolution on the real file system, with the options of the service's command. */
export class Resolver {
  readonly #command: NodeCommand
  readonly #typeScript: TypeScriptProject

  constructor(command: NodeCommand, typeScript: TypeScriptProject) {
    this.#command = command
    this.#typeScript = typeScript
  }

  /** Returns a URL, or throws Node's error. `parent` is a path. */
  resolve(specifier: string, parent: string, kind: RequestKind): string {
    if (isBuiltin(specifier)) return specifier.replace(/^(node:)?/, 'node:')

    const { hasRunner } = this.#typeScript
    const source = hasRunner ? this.#resolveSource(specifier, parent) : null
    if (source !== null) return source

    try {
      return kind === 'import'
        ? this.#resolveWithConditions(specifier, parent, kind)
        : this.#resolveRequire(specifier, parent)
    } catch (error) {
      const { url } = error as { url?: string }
      const fallback = hasRunner && url !== undefined ? findSource(fileURLToPath(url)) : null
      if (fallback === null) throw error
      return fallback
    }
  }

  #resolveSource(specifier: string, parent: string): string | null {
    if (isDependency(parent)) return isAbsolute(specifier) ? findSource(specifier) : null
    if (isPath(specifier)) return findSource(resolve(dirname(parent), specifier))

    const candidates = this.#typeScript.matchPaths?.(specifier) ?? []
    return candidates.map(findSource).find((url) => url !== null) ?? null
  }

  #resolveWithConditions(specifier: string, parent: string, kind: RequestKind): string {
    const conditions = ['node', kind, 'module-sync', 'node-addons', ...this.#command.conditions]
    return moduleResolve(specifier, pathToFileURL(parent), new Set(conditions)).href
  }

  #resolveRequire(specifier: string, parent: string): string {
    const require = createRequire(parent)
    const find = (request: string): string => pathToFileURL(require.resolve(request)).href
    if (isPath(specifier)) return find(specifier)

    // Node's own resolver knows neither the service's conditions nor its NODE_PATH.
    const { conditions, cwd, env } = this.#command
    if (conditions.length > 0) {
      const url = attempt(() => this.#resolveWithConditions(specifier, parent, 'require'))
      if (url !== null) return url
    }

    try {
      return find(specifier)
    } catch (error) {
      for (const directory of env.NODE_PATH?.split(delimiter).filter(Boolean) ?? []) {
        const url = attempt(() => find(resolve(cwd, directory, specifier)))
        if (url !== null) return url
      }
      throw error
    }
  }
}
