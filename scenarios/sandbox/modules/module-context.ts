import { CONTEXT } from './body-rewriter.ts'
import { compile } from './compile.ts'
import type { ModuleFile, Script } from './module-files.ts'

export interface ModuleHost {
  /** These shadow the real globals. Every run of a program has the same names. */
  readonly globals: Readonly<Record<string, unknown>>
  /** The name has no `node:` prefix. The loader itself provides `module`. */
  builtin(name: string): unknown
  escape(need: string): never
  /** Throws if the process has ended. */
  checkAlive(): void
  /** Called before any module runs. */
  attach?(modules: LoadedModules): void
}

/** The parts of a loader that `process` exposes. */
export interface LoadedModules {
  readonly moduleBuiltin: object
  readonly mainModule: object | undefined
}

export interface ModuleLoader {
  readonly host: ModuleHost
  readonly entry: ModuleFile
  import(parent: ModuleFile, specifier: unknown, type?: string): Promise<unknown>
  require(file: ModuleFile): unknown
  /** The values of `require`, `module`, `__filename` and `__dirname` for an ES module. */
  commonJsVariables(file: ModuleFile): readonly unknown[]
}

export type Getter = () => unknown

/** The object through which a transformed module calls its loader. */
export class ModuleContext {
  getters: readonly Getter[] = []
  setImports: ((getters: readonly Getter[]) => void) | null = null
  readonly #loader: ModuleLoader
  readonly #file: ModuleFile
  #meta: object | null = null

  constructor(loader: ModuleLoader, file: ModuleFile) {
    this.#loader = loader
    this.#file = file
  }

  /** Returns the module's function for this process. */
  bind(script: Script, variables?: readonly unknown[]): (...args: unknown[]) => unknown {
    const { globals } = this.#loader.host
    const values: unknown[] = [this]
    for (const name of script.globals) values.push(globals[name])
    if (variables !== undefined) values.push(...variables)
    return script.bind(...values)
  }

  declare(getters: readonly Getter[], setImports: (getters: readonly Getter[]) => void): void {
    this.getters = getters
    this.setImports = setImports
  }

  checkAlive(): void {
    this.#loader.host.checkAlive()
  }

  import(specifier: unknown, options?: { with?: { type?: string } }): Promise<unknown> {
    return this.#loader.import(this.#file, specifier, options?.with?.type)
  }

  get memo(): Map<string, unknown> {
    return this.#file.memo
  }

  get meta(): object {
    const file = this.#file
    return (this.#meta ??= {
      __proto__: null,
      dirname: file.directory,
      filename: file.path,
      main: file === this.#loader.entry,
      resolve: (specifier: string) => resolveUrl(file, specifier),
      url: file.url,
    })
  }

  /** A Function constructor whose code can use this context. */
  get Function(): (...parts: string[]) => unknown {
    const { globals } = this.#loader.host
    const variables = { ...globals, [CONTEXT]: this }
    return function (...parts) {
      const code = `return function (${parts.slice(0, -1).join()}) {${parts.at(-1)}\n}`
      return compile(code, Object.keys(variables))(...Object.values(variables))
    }
  }
}

/** `import.meta.resolve` also returns the URL of a missing file or a directory. */
function resolveUrl(parent: ModuleFile, specifier: string): string {
  try {
    return parent.resolve(specifier, 'import').url
  } catch (error) {
    const { url } = error as { url?: string }
    if (url === undefined) throw error
    return url
  }
}
