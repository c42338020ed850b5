// Turns an ES module into a statement of a classic script. A page from `file://` cannot start a
// module worker, and the content security policy allows neither `import()` nor `eval`.
import type { AnyNode, Literal } from 'acorn'
import { present } from '../../../src/base/assert.ts'
import { declaredNames, nameOf } from '../../../scenarios/sandbox/modules/syntax-scopes.ts'
import { allNodes, type ParsedModule } from './parse-module.ts'

/** The script's array of module namespaces. */
export const MODULES = '__kafketteModules'
const DEFAULT = '__kafketteDefault'

/** A module's index in `MODULES`, and the names that it exports. */
export interface ModuleNamespace {
  readonly index: number
  readonly names: readonly string[]
}

/** Names, each with the expression that gives its current value. */
type Bindings = Map<string, string>
type Edit = readonly [start: number, end: number, text: string]

/**
 * Returns an expression that evaluates the module and resolves to its namespace, and the exported
 * names. `imported` has the namespace for each specifier, which must have been evaluated before.
 */
export function linkModule(
  { code, program }: ParsedModule,
  imported: ReadonlyMap<Literal, ModuleNamespace>,
): { readonly source: string; readonly names: readonly string[] } {
  const linker = new Linker(imported)
  const edits = [
    ...program.body.flatMap((statement) => linker.link(statement)),
    // In a classic script, "<!--" starts a comment.
    ...allNodes(program).flatMap((node): readonly Edit[] =>
      node.type === 'UnaryExpression' && code.startsWith('<!--', node.start - 1)
        ? [[node.start, node.start, ' ']]
        : [],
    ),
  ]
  const body = edits
    .sort((a, b) => b[0] - a[0])
    .reduce((text, [start, end, added]) => text.slice(0, start) + added + text.slice(end), code)
    .replace(/^#!/, '//')
  const run = `async function () {'use strict';${body}\n;return ${renderGetters(linker.exports)}}`
  // `with` keeps the imports live, without a rewrite of each use.
  const source = `(() => { with (${renderGetters(linker.imports)}) return (${run})() })()`
  return { source, names: [...linker.exports.keys()] }
}

class Linker {
  readonly imports: Bindings = new Map()
  readonly exports: Bindings = new Map()
  readonly #imported: ReadonlyMap<Literal, ModuleNamespace>

  constructor(imported: ReadonlyMap<Literal, ModuleNamespace>) {
    this.#imported = imported
  }

  /** Records the statement's bindings, and returns the edits that remove its module syntax. */
  link(node: AnyNode): readonly Edit[] {
    const removal: readonly Edit[] = [[node.start, node.end, ';']]
    switch (node.type) {
      case 'ImportDeclaration':
        for (const each of node.specifiers) {
          this.imports.set(each.local.name, this.#read(node.source, importedName(each)))
        }
        return removal
      case 'ExportAllDeclaration':
        if (node.exported) this.exports.set(nameOf(node.exported), this.#read(node.source, null))
        else this.#exportAll(node.source)
        return removal
      case 'ExportNamedDeclaration':
        for (const { local, exported } of node.specifiers) {
          const value = node.source ? this.#read(node.source, nameOf(local)) : nameOf(local)
          this.exports.set(nameOf(exported), value)
        }
        if (!node.declaration) return removal
        for (const name of declaredNames(node.declaration)) this.exports.set(name, name)
        return [[node.start, node.declaration.start, '']]
      case 'ExportDefaultDeclaration':
        return this.#exportDefault(node, node.declaration)
      default:
        return []
    }
  }

  #exportAll(specifier: Literal): void {
    for (const name of this.#find(specifier).names) {
      if (name === 'default' || this.exports.has(name)) continue
      this.exports.set(name, this.#read(specifier, name))
    }
  }

  #exportDefault({ start, end }: AnyNode, value: AnyNode): readonly Edit[] {
    const [name] = value.type === 'Identifier' ? [] : declaredNames(value)
    this.exports.set('default', name ?? DEFAULT)
    if (name !== undefined) return [[start, value.start, '']]
    // The value's range excludes its own parentheses.
    return [
      [start, value.start, `const ${DEFAULT} = (`],
      [value.end, end, ');'],
    ]
  }

  #find(specifier: Literal): ModuleNamespace {
    return present(this.#imported.get(specifier), 'an imported module')
  }

  /** Null stands for the whole namespace. */
  #read(specifier: Literal, name: string | null): string {
    const namespace = `${MODULES}[${this.#find(specifier).index}]`
    return name === null ? namespace : `${namespace}[${JSON.stringify(name)}]`
  }
}

function importedName(specifier: AnyNode): string | null {
  if (specifier.type === 'ImportSpecifier') return nameOf(specifier.imported)
  return specifier.type === 'ImportDefaultSpecifier' ? 'default' : null
}

function renderGetters(bindings: Bindings): string {
  const getters = [...bindings].map(
    ([name, value]) => `get ${JSON.stringify(name)}() { return ${value} }`,
  )
  return `{ ${['__proto__: null', ...getters].join(', ')} }`
}
