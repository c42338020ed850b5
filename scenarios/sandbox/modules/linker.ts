// Resolves each import to the module that declares it. A worker does this once for all its processes.
import { createRequire } from 'node:module'
import { getLineInfo } from 'acorn'
import type * as Lexer from 'cjs-module-lexer'
import { present } from '../../../src/base/assert.ts'
import { lazyPackage } from '../../../src/base/lazy-package.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { runOutside } from '../process/context.ts'
import { codedError } from '../coded-errors.ts'
import { syntaxError } from './load-errors.ts'
import type { EsModuleCode, ModuleFile } from './module-files.ts'
import type { ImportEntry, ModuleRequest } from './module-transform.ts'
import { isTypeScript } from './typescript-project.ts'

const require = createRequire(import.meta.url)
const lexer = lazyPackage<typeof Lexer>('cjs-module-lexer')

export interface Binding {
  readonly file: ModuleFile
  /** The index of an ES module's getter, another module's export name, or null for the namespace. */
  readonly key: number | string | null
}

export interface Links {
  readonly dependencies: readonly ModuleFile[]
  readonly imports: readonly Binding[]
}

const NO_LINKS: Links = { dependencies: [], imports: [] }

export class Linker {
  readonly #hasRunner: boolean
  readonly #links = new Map<ModuleFile, Links>()
  readonly #graphs = new Map<ModuleFile, readonly ModuleFile[]>()
  readonly #names = new Map<ModuleFile, ReadonlySet<string>>()
  readonly #exports = new Map<ModuleFile, ReadonlyMap<string, Binding>>()

  /** tsx and ts-node need no import attributes, and drop the imports of types. */
  constructor(hasRunner: boolean) {
    this.#hasRunner = hasRunner
  }

  resolve(parent: ModuleFile, { specifier, type }: ModuleRequest): ModuleFile {
    const file = parent.resolve(specifier, 'import')
    const isJson = file.path.endsWith('.json')
    if (isJson && type !== 'json' && !this.#hasRunner) {
      const message = `Module "${file.url}" needs an import attribute of "type: json"`
      throw codedError('ERR_IMPORT_ATTRIBUTE_MISSING', message, TypeError)
    }
    if (!isJson && type !== undefined) {
      const message = `Module "${file.url}" is not of type "${type}"`
      throw codedError('ERR_IMPORT_ATTRIBUTE_TYPE_INCOMPATIBLE', message, TypeError)
    }
    return file
  }

  /** The module and everything that it imports, directly or not. */
  graphOf(root: ModuleFile): readonly ModuleFile[] {
    return getOrInsert(this.#graphs, root, () => {
      const files = new Set([root])
      for (const file of files) {
        for (const dependency of this.linksOf(file).dependencies) files.add(dependency)
      }
      return [...files]
    })
  }

  /** Throws if a dependency or an imported name does not exist. */
  linksOf(file: ModuleFile): Links {
    const { code } = file
    if (code.format !== 'module') return NO_LINKS
    const known = this.#links.get(file)
    if (known !== undefined) return known

    const dependencies = code.requests.map((_, request) => this.#dependency(file, code, request))
    const imports = code.imports.map((entry) => this.#bind(file, code, entry))
    if (!(this.#hasRunner && isTypeScript(file.path))) {
      for (const entry of [...code.unusedImports, ...code.exports.values()]) {
        if (typeof entry !== 'number') this.#bind(file, code, entry)
      }
    }

    const eager = dependencies.filter((dependency) => !dependency.isDeferred)
    const links = { dependencies: [...new Set(eager)], imports }
    this.#links.set(file, links)
    return links
  }

  /** The properties of the module's namespace object, in order. */
  exportsOf(file: ModuleFile): ReadonlyMap<string, Binding> {
    const known = this.#exports.get(file)
    if (known !== undefined) return known

    const exports = new Map<string, Binding>()
    for (const name of [...this.#namesOf(file)].sort()) {
      const binding = this.#findExport(file, name, [])
      if (binding !== null) exports.set(name, binding)
    }
    this.#exports.set(file, exports)
    return exports
  }

  #dependency(file: ModuleFile, code: EsModuleCode, index: number): ModuleFile {
    const request = present(code.requests[index], 'a module request')
    if (code.actsAsCommonJs) return file.resolve(request.specifier, 'require')
    return this.resolve(file, request)
  }

  #bind(file: ModuleFile, code: EsModuleCode, entry: ImportEntry): Binding {
    const binding = this.#findImport(file, code, entry, [])
    if (binding !== null) return binding

    const specifier = code.requests[entry.request]?.specifier
    const message = `The requested module '${specifier}' does not provide an export named '${entry.name}'`
    throw syntaxError(message, file.path, getLineInfo(code.source, entry.offset).line)
  }

  #findImport(
    importer: ModuleFile,
    code: EsModuleCode,
    { request, name }: ImportEntry,
    path: readonly Binding[],
  ): Binding | null {
    const file = this.#dependency(importer, code, request)
    if (name === null && !code.actsAsCommonJs) return { file, key: null }

    const { format } = file.code
    if (code.actsAsCommonJs && format !== 'module') {
      const hasOwnDefault = name === 'default' && this.#namesOf(file).has('__esModule')
      return { file, key: hasOwnDefault ? 'exports.default' : (name ?? 'default') }
    }

    if (name === null || format === 'unsupported') return { file, key: name }
    return this.#findExport(file, name, path)
  }

  /** Returns null if the name is missing, circular or ambiguous. */
  #findExport(file: ModuleFile, name: string, path: readonly Binding[]): Binding | null {
    const { code } = file
    if (!this.#namesOf(file).has(name)) return null
    if (code.format !== 'module') return { file, key: name }

    const entry = code.exports.get(name)
    if (typeof entry === 'number') return { file, key: entry }
    if (path.some((step) => step.file === file && step.key === name)) return null

    const longerPath = [...path, { file, key: name }]
    if (entry !== undefined) return this.#findImport(file, code, entry, longerPath)

    const [first = null, ...others] = code.stars.flatMap(
      (request) => this.#findExport(this.#dependency(file, code, request), name, longerPath) ?? [],
    )
    const isUnique = others.every((other) => other.file === first?.file && other.key === first.key)
    return isUnique ? first : null
  }

  #namesOf(root: ModuleFile): ReadonlySet<string> {
    const known = this.#names.get(root)
    if (known !== undefined) return known

    const names = new Set<string>()
    const files = new Set([root])
    for (const file of files) {
      for (const name of this.#readOwnNames(file, files)) {
        if (file === root || name !== 'default') names.add(name)
      }
    }
    this.#names.set(root, names)
    return names
  }

  /** Also adds the modules whose names `file` re-exports. */
  #readOwnNames(file: ModuleFile, reexported: Set<ModuleFile>): Iterable<string> {
    const { code } = file
    switch (code.format) {
      case 'module':
        for (const request of code.stars) reexported.add(this.#dependency(file, code, request))
        return code.exports.keys()
      case 'commonjs':
        return ['default', 'module.exports', ...detectExports(file, code.source, reexported)]
      case 'builtin':
        return ['default', ...runOutside(() => Object.keys(require(file.url) as object))]
      case 'addon':
        return ['default', ...Object.keys(code.exports)]
      default:
        return ['default']
    }
  }
}

/** Node finds the named exports of CommonJS with this lexer, and ignores any failure. */
function detectExports(file: ModuleFile, source: string, reexported: Set<ModuleFile>): string[] {
  const { exports = [], reexports = [] } = attempt(() => lexer().parse(source)) ?? {}
  for (const specifier of reexports) {
    const other = attempt(() => file.resolve(specifier, 'require'))
    if (other?.code.format === 'commonjs' || other?.code.format === 'addon') reexported.add(other)
  }
  return exports
}
