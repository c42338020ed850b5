import type { AnyNode, CallExpression, Function as FunctionNode } from 'acorn'
import type { Identifier, NewExpression } from 'acorn'
import type { SourceEdits } from './source-edits.ts'
import { declaredNames, forEachChild, hoistedNames, scopedNames } from './syntax-scopes.ts'

/** The variable that holds a module's ModuleContext. It is as long as the keyword `import`. */
export const CONTEXT = '$$self'

/**
 * Redirects `import()` and `import.meta` to the module's context, and turns each use of an imported
 * name into a call. The name holds a getter from the exporting module, so the binding stays live.
 */
export class BodyRewriter {
  readonly usedImports = new Set<string>()
  hasTopLevelAwait = false
  readonly #edits: SourceEdits
  readonly #guardsCatch: boolean
  /** The imported names that no enclosing scope shadows. */
  readonly #visible: Set<string>
  #functionDepth = 0
  #constructorOffset = -1

  constructor(edits: SourceEdits, imports: Iterable<string>, guardsCatch: boolean) {
    this.#edits = edits
    this.#visible = new Set(imports)
    this.#guardsCatch = guardsCatch
  }

  readonly visit = (node: AnyNode): void => {
    if (this.#functionDepth === 0 && awaits(node)) this.hasTopLevelAwait = true
    this.#redirect(node)

    switch (node.type) {
      case 'Identifier':
        return this.#visitReference(node)
      case 'Literal':
      case 'MetaProperty':
      case 'BreakStatement':
      case 'ContinueStatement':
      case 'ImportDeclaration':
      case 'ExportAllDeclaration':
        return
      case 'ExportNamedDeclaration':
        if (node.declaration) this.visit(node.declaration)
        return
      case 'LabeledStatement':
        return this.visit(node.body)
      case 'MemberExpression':
        this.visit(node.object)
        if (node.computed) this.visit(node.property)
        return
      case 'Property':
      case 'PropertyDefinition':
      case 'MethodDefinition':
        if (node.computed) this.visit(node.key)
        if (node.type === 'Property' && node.shorthand) this.#expand(node.key as Identifier)
        if (node.value) this.visit(node.value)
        return
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression':
        return this.#visitFunction(node)
      case 'SwitchStatement': {
        this.visit(node.discriminant)
        const names = node.cases.flatMap(({ consequent }) => consequent.flatMap(declaredNames))
        return this.#shadow(names, () => node.cases.forEach(this.visit))
      }
      default:
        return this.#shadow(scopedNames(node), () => forEachChild(node, this.visit))
    }
  }

  #redirect(node: AnyNode): void {
    if (node.type === 'ImportExpression') this.#prefixWithContext(node.start)
    else if (node.type === 'CallExpression') this.#redirectEvaluatedImports(node)
    else if (node.type === 'NewExpression') {
      this.#constructorOffset = node.callee.start
      this.#redirectEvaluatedImports(node)
    } else if (node.type === 'MetaProperty' && node.meta.name === 'import') {
      this.#edits.overwrite(node.start, CONTEXT)
    } else if (node.type === 'CatchClause' && this.#guardsCatch) {
      // A kill unwinds the stack with an exception, which a retry loop would catch forever.
      this.#edits.insert(node.body.start + 1, `${CONTEXT}.checkAlive();`)
    }
  }

  #prefixWithContext(offset: number): void {
    this.#edits.insert(offset, `${CONTEXT}.`)
  }

  /** Libraries write `new Function('name', 'return import(name)')` to hide it from compilers. */
  #redirectEvaluatedImports({ callee, arguments: args }: CallExpression | NewExpression): void {
    if (callee.type !== 'Identifier' || !['Function', 'eval'].includes(callee.name)) return
    const code = args.at(-1)
    if (code?.type !== 'Literal' && code?.type !== 'TemplateLiteral') return

    const matches = [...this.#edits.source.slice(code.start, code.end).matchAll(/\bimport\(/g)]
    for (const match of matches) this.#prefixWithContext(code.start + match.index)
    if (matches.length > 0 && callee.name === 'Function') this.#prefixWithContext(callee.start)
  }

  #expand(key: Identifier): void {
    if (this.#visible.has(key.name)) this.#edits.insert(key.start, `${key.name}:`)
  }

  #visitReference({ name, start, end }: Identifier): void {
    if (!this.#visible.has(name)) return
    this.usedImports.add(name)

    // Elsewhere, a leading parenthesis could continue a previous line that has no semicolon.
    const followsNew = start === this.#constructorOffset
    if (followsNew) this.#edits.insert(start, '(')
    this.#edits.insert(end, followsNew ? '())' : '()')
  }

  #visitFunction({ id, params, body }: FunctionNode): void {
    this.#functionDepth++
    this.#shadow([id, ...params].flatMap(declaredNames), () => {
      params.forEach(this.visit)
      this.#shadow(this.#visible.size > 0 ? hoistedNames(body) : null, () => this.visit(body))
    })
    this.#functionDepth--
  }

  #shadow(names: readonly string[] | null, visitScope: () => void): void {
    if (names === null) return visitScope()

    const shadowed = names.filter((name) => this.#visible.delete(name))
    visitScope()
    for (const name of shadowed) this.#visible.add(name)
  }
}

function awaits(node: AnyNode): boolean {
  if (node.type === 'ForOfStatement') return node.await
  if (node.type === 'VariableDeclaration') return node.kind === 'await using'
  return node.type === 'AwaitExpression'
}
