// Turns a module into a function that can run many times. Every token keeps its line number.
import { getLineInfo, parse } from 'acorn'
import type * as Syntax from 'acorn'
import { BodyRewriter, CONTEXT } from './body-rewriter.ts'
import { syntaxError } from './load-errors.ts'
import { isDependency } from './package-scope.ts'
import { SourceEdits } from './source-edits.ts'
import { declaredNames, nameOf } from './syntax-scopes.ts'

export interface ModuleRequest {
  readonly specifier: string
  /** The `type` import attribute. */
  readonly type: string | undefined
}

export interface ImportEntry {
  /** An index into `requests`. */
  readonly request: number
  /** Null stands for the namespace object. */
  readonly name: string | null
  readonly offset: number
}

export interface ModuleInterface {
  readonly requests: ModuleRequest[]
  /** The imports that the code uses, in the order in which it takes their getters. */
  readonly imports: ImportEntry[]
  readonly unusedImports: ImportEntry[]
  /** A number is an index into the module's own getters. */
  readonly exports: Map<string, number | ImportEntry>
  /** The requests of `export *` statements. */
  readonly stars: number[]
  isAsync: boolean
}

export interface Transformed {
  /** The body of a function that returns the module's function. */
  readonly code: string
  readonly edits: SourceEdits
}

const DEFAULT_EXPORT = '$$default'

function startEdits(source: string): SourceEdits {
  const edits = new SourceEdits(source)
  if (source.startsWith('#!')) edits.overwrite(0, '//')
  return edits
}

function parseSource(file: string, source: string, type: 'module' | 'commonjs'): Syntax.Program {
  try {
    return parse(source, { ecmaVersion: 'latest', sourceType: type, preserveParens: true })
  } catch (error) {
    const { message, pos = 0 } = error as Error & { pos?: number }
    throw syntaxError(message.replace(/ \(\d+:\d+\)$/, ''), file, getLineInfo(source, pos).line)
  }
}

/** Parsing is slow, so the type imports of JSDoc comments do not count. */
function mayImport(source: string): boolean {
  return /\bimport\s*\(/.test(source) && /^(?![ \t]*\* ).*\bimport\s*\(/m.test(source)
}

export function transformCommonJs(file: string, source: string): Transformed {
  const edits = startEdits(source)
  const isOwn = !isDependency(file)
  if (isOwn || mayImport(source)) {
    new BodyRewriter(edits, [], isOwn).visit(parseSource(file, source, 'commonjs'))
  }

  // The parentheses make V8 compile the function at once, instead of parsing it twice.
  edits.prepend(0, 'return (function (exports, require, module, __filename, __dirname) {')
  return { code: `${edits.apply()}\n})`, edits }
}

/**
 * The result is a generator. Its first step only declares the exports, so that the modules of a cycle
 * can call each other's hoisted functions. Its second step runs the module.
 */
export function transformEsModule(file: string, source: string): Transformed & ModuleInterface {
  const program = parseSource(file, source, 'module')
  const edits = startEdits(source)
  const declarations = new ModuleDeclarations(edits)
  const { result, imported, exported } = declarations
  for (const node of program.body) declarations.readRequest(node)

  const body = new BodyRewriter(edits, imported.keys(), !isDependency(file))
  for (const node of program.body) {
    body.visit(node)
    declarations.readLocalExport(node)
  }

  result.isAsync = body.hasTopLevelAwait
  let variables = ''
  let assignments = ''
  for (const [local, entry] of imported) {
    if (body.usedImports.has(local)) {
      variables += `var ${local};`
      assignments += `${local} = $$getters[${result.imports.length}];`
      result.imports.push(entry)
    } else result.unusedImports.push(entry)
  }

  const getters = exported.map((local) => `() => ${local}`).join()
  const declare = `${CONTEXT}.declare([${getters}], ($$getters) => {${assignments}})`
  const footer = `;${variables} function $$declare() {${declarations.setup}${declare}}`
  const keyword = result.isAsync ? 'async function*' : 'function*'
  edits.prepend(0, `return (${keyword} () {'use strict';yield $$declare();`)
  return { ...result, code: `${edits.apply()}\n${footer}})`, edits }
}

/** Records the import and export statements of a module, and erases them. */
class ModuleDeclarations {
  readonly result: ModuleInterface = {
    requests: [],
    imports: [],
    unusedImports: [],
    exports: new Map(),
    stars: [],
    isAsync: false,
  }
  readonly imported = new Map<string, ImportEntry>()
  /** The local variables that need a getter. */
  readonly exported: string[] = []
  /** Statements that run before the module is linked. */
  setup = ''
  readonly #edits: SourceEdits

  constructor(edits: SourceEdits) {
    this.#edits = edits
  }

  readRequest(node: Syntax.Statement | Syntax.ModuleDeclaration): void {
    if (!('source' in node) || !node.source) return
    this.#edits.erase(node.start, node.end)

    const { requests, exports, stars } = this.result
    const request = requests.length
    const type = node.attributes.find(({ key }) => nameOf(key) === 'type')
    requests.push({ specifier: nameOf(node.source), type: type && nameOf(type.value) })

    if (node.type === 'ExportAllDeclaration') {
      if (!node.exported) stars.push(request)
      else exports.set(nameOf(node.exported), { request, name: null, offset: node.start })
      return
    }

    for (const item of node.specifiers) {
      const offset = item.start
      if (item.type === 'ExportSpecifier') {
        exports.set(nameOf(item.exported), { request, name: nameOf(item.local), offset })
      } else if (item.type === 'ImportSpecifier') {
        this.imported.set(item.local.name, { request, name: nameOf(item.imported), offset })
      } else {
        const name = item.type === 'ImportDefaultSpecifier' ? 'default' : null
        this.imported.set(item.local.name, { request, name, offset })
      }
    }
  }

  readLocalExport(node: Syntax.Statement | Syntax.ModuleDeclaration): void {
    if (node.type === 'ExportDefaultDeclaration') {
      this.#edits.erase(node.start, node.declaration.start)
      this.#export('default', this.#nameDefault(node.declaration))
    } else if (node.type === 'ExportNamedDeclaration' && !node.source) {
      this.#edits.erase(node.start, node.declaration?.start ?? node.end)
      for (const name of declaredNames(node.declaration)) this.#export(name, name)
      for (const item of node.specifiers) this.#export(nameOf(item.exported), nameOf(item.local))
    }
  }

  #export(name: string, local: string): void {
    const entry = this.imported.get(local)
    if (entry === undefined && !this.exported.includes(local)) this.exported.push(local)
    this.result.exports.set(name, entry ?? this.exported.indexOf(local))
  }

  /** Returns the variable that holds the default export. An anonymous function is named "default". */
  #nameDefault(node: Syntax.ExportDefaultDeclaration['declaration']): string {
    const isDeclaration = node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration'
    if (isDeclaration && node.id) return node.id.name

    if (node.type === 'FunctionDeclaration') {
      const head = this.#edits.source.slice(node.start, node.body.start)
      const keywords = /^(?:\/\*[^]*?\*\/|\/\/.*|[^(])*/.exec(head)?.[0] ?? ''
      this.#edits.insert(node.start + keywords.length, ` ${DEFAULT_EXPORT}`)
      this.setup = `({}).constructor.defineProperty(${DEFAULT_EXPORT}, 'name', {value: 'default'});`
    } else {
      this.#edits.prepend(node.start, `const ${DEFAULT_EXPORT} = {default: `)
      this.#edits.insert(node.end, '}.default;')
    }
    return DEFAULT_EXPORT
  }
}
