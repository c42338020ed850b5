// Links and evaluates the imported modules of one process, in the order that ECMAScript specifies.
import { present } from '../../../src/base/assert.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { codedError } from '../coded-errors.ts'
import type { ImportHook } from './import-hook.ts'
import type { Binding, Linker, Links } from './linker.ts'
import { ModuleContext, type Getter, type ModuleLoader } from './module-context.ts'
import type { ModuleFile } from './module-files.ts'

type Exports = Readonly<Record<string, unknown>>

class Instance extends ModuleContext {
  readonly file: ModuleFile
  readonly links: Links
  /** Null unless this is an ES module. */
  body: Generator | AsyncGenerator | null = null
  state: 'linked' | 'evaluating' | 'evaluated' | 'failed' = 'linked'
  error: unknown
  /** Set while the module, or the cycle that contains it, waits for a top-level await. */
  pending: Promise<void> | null = null
  /** The lowest position on the evaluation stack that the module reaches (Tarjan's algorithm). */
  lowLink = 0
  /** The `module.exports` of another kind of module, and its named exports when it had loaded. */
  exports: unknown
  named: Map<string, unknown> | null = null
  namespace: Exports | null = null
  required: Exports | null = null

  constructor(loader: ModuleLoader, file: ModuleFile, links: Links) {
    super(loader, file)
    this.file = file
    this.links = links
  }
}

function isAsync({ code }: ModuleFile): boolean {
  return code.format === 'module' && code.isAsync
}

export class EsModules {
  /** Applies to the modules that are linked after it is set. */
  hook: ImportHook | undefined
  readonly #loader: ModuleLoader
  readonly #linker: Linker
  readonly #instances = new Map<ModuleFile, Instance>()

  constructor(loader: ModuleLoader, linker: Linker) {
    this.#loader = loader
    this.#linker = linker
  }

  async load(file: ModuleFile): Promise<void> {
    const instance = this.#link(file)

    // An async generator needs one microtask to suspend at its first yield.
    await Promise.resolve()
    this.#evaluateGraph(instance)
    await instance.pending
  }

  require(file: ModuleFile): unknown {
    if (this.#linker.graphOf(file).some(isAsync)) {
      const message = `require() cannot load ${file.path}, whose module graph uses top-level await`
      throw codedError('ERR_REQUIRE_ASYNC_MODULE', message)
    }

    const instance = this.#link(file)
    if (instance.state === 'evaluating') {
      const message = `Cannot require() ES Module ${file.path} in a cycle`
      throw codedError('ERR_REQUIRE_CYCLE_MODULE', message)
    }
    this.#evaluateGraph(instance)

    const names = this.#linker.exportsOf(file)
    if (names.has('module.exports')) return this.namespaceOf(file)['module.exports']
    if (!names.has('default') || names.has('__esModule')) return this.namespaceOf(file)
    return (instance.required ??= this.#createNamespace(file, { __esModule: true }))
  }

  namespaceOf(file: ModuleFile): Exports {
    return (this.#instanceOf(file).namespace ??= this.#createNamespace(file, {}))
  }

  #instanceOf(file: ModuleFile): Instance {
    return present(this.#instances.get(file), 'a linked module')
  }

  #link(root: ModuleFile): Instance {
    const known = this.#instances.get(root)
    if (known !== undefined) return known

    const files = this.#linker.graphOf(root).filter((file) => !this.#instances.has(file))
    for (const instance of files.map((file) => this.#instantiate(file))) {
      instance.setImports?.(this.#importsOf(instance))
    }
    return this.#instanceOf(root)
  }

  #instantiate(file: ModuleFile): Instance {
    const { code } = file
    const instance = new Instance(this.#loader, file, this.#linker.linksOf(file))
    this.#instances.set(file, instance)

    if (code.format === 'module') {
      const variables = code.actsAsCommonJs ? this.#loader.commonJsVariables(file) : undefined
      instance.body = instance.bind(code, variables)() as Generator | AsyncGenerator
      void instance.body.next()
    } else if (code.format === 'builtin') instance.exports = this.#loader.require(file)
    return instance
  }

  #importsOf({ file, links }: Instance): readonly Getter[] {
    const { code } = file
    const { hook } = this
    const getters = links.imports.map((binding) => this.#import(binding))
    if (hook === undefined || code.format !== 'module' || code.actsAsCommonJs) return getters

    return code.imports.map(({ request, name }, index) => {
      const source = this.#linker.resolve(file, present(code.requests[request], 'a request'))
      return hook.redirect(source, name, present(getters[index], 'the getter of an import'))
    })
  }

  /** As in Node, an import from a built-in module does not see a later patch of that module. */
  #import(binding: Binding): Getter {
    const getter = this.#getterOf(binding)
    if (binding.key === null || !binding.file.url.startsWith('node:')) return getter

    const value = getter()
    return () => value
  }

  #getterOf(binding: Binding): Getter {
    // A module is missing if it is deferred, or only a deferred module imports it.
    const isLoaded = !binding.file.isDeferred && this.#instances.has(binding.file)
    if (isLoaded) return this.#linkedGetterOf(binding)

    let getter: Getter | null = null
    return () => {
      if (getter === null) {
        this.#evaluateGraph(this.#link(binding.file))
        getter = this.#linkedGetterOf(binding)
      }
      return getter()
    }
  }

  #linkedGetterOf({ file, key }: Binding): Getter {
    const instance = this.#instanceOf(file)
    if (typeof key === 'number') return present(instance.getters[key], 'the getter of an export')
    if (key === null) return () => instance.namespace ?? this.namespaceOf(file)
    if (key === 'default' || key === 'module.exports') return () => instance.exports
    if (key === 'exports.default') return () => (instance.exports as Exports).default

    return () =>
      instance.named?.has(key) === true
        ? instance.named.get(key)
        : (instance.exports as Exports | undefined)?.[key]
  }

  #createNamespace(file: ModuleFile, extra: Exports): Exports {
    const namespace = Object.assign(Object.create(null) as Exports, extra)
    for (const [name, binding] of this.#linker.exportsOf(file)) {
      Object.defineProperty(namespace, name, { enumerable: true, get: this.#getterOf(binding) })
    }
    Object.defineProperty(namespace, Symbol.toStringTag, { value: 'Module' })
    return Object.preventExtensions(namespace)
  }

  #evaluateGraph(root: Instance): void {
    const stack: Instance[] = []
    try {
      this.#evaluate(root, stack)
    } catch (error) {
      for (const instance of stack) {
        instance.state = 'failed'
        instance.error = error
      }
      throw error
    }
  }

  #evaluate(instance: Instance, stack: Instance[]): void {
    if (instance.state === 'failed') throw instance.error
    if (instance.state !== 'linked') return

    const position = stack.length
    instance.state = 'evaluating'
    instance.lowLink = position
    stack.push(instance)

    const awaited: Promise<void>[] = []
    for (const file of instance.links.dependencies) {
      const dependency = this.#instanceOf(file)
      this.#evaluate(dependency, stack)
      if (dependency.pending !== null) awaited.push(dependency.pending)
      if (dependency.state === 'evaluating' && stack.includes(dependency)) {
        instance.lowLink = Math.min(instance.lowLink, dependency.lowLink)
      }
    }

    if (awaited.length > 0 || isAsync(instance.file)) {
      instance.pending = this.#runAfter(awaited, instance)
    } else this.#run(instance)

    if (instance.lowLink === position) finishCycle(stack.splice(position), instance.pending)
  }

  async #runAfter(dependencies: readonly Promise<void>[], instance: Instance): Promise<void> {
    if (dependencies.length > 0) await Promise.all(dependencies)
    await this.#run(instance)
  }

  #run(instance: Instance): unknown {
    this.#loader.host.checkAlive()
    if (this.hook !== undefined) this.#patchImports(this.hook, instance.file)
    return instance.body === null ? this.#loadExports(instance) : instance.body.next()
  }

  /** A module that is deferred, or still evaluating in a cycle, has no exports to patch. */
  #patchImports(hook: ImportHook, importer: ModuleFile): void {
    const { code } = importer
    if (code.format !== 'module' || code.actsAsCommonJs) return

    for (const request of code.requests) {
      const file = this.#linker.resolve(importer, request)
      if (this.#instances.get(file)?.state !== 'evaluated') continue
      hook.patch(file, request.specifier, this.namespaceOf(file))
    }
  }

  #loadExports(instance: Instance): void {
    const exports = this.#loader.require(instance.file) as Exports
    instance.exports = exports
    if (instance.file.code.format !== 'commonjs') return

    const named = new Map<string, unknown>()
    for (const name of this.#linker.exportsOf(instance.file).keys()) {
      attempt(() => named.set(name, Object.hasOwn(exports, name) ? exports[name] : undefined))
    }
    instance.named = named
  }
}

/** An importer of any module of a cycle waits for the whole cycle. */
function finishCycle(members: readonly Instance[], pending: Promise<void> | null): void {
  for (const member of members) {
    member.state = 'evaluated'
    member.pending = pending
    pending?.then(
      () => (member.pending = null),
      // The importers await the same promise, and report its error.
      () => {},
    )
  }
}
