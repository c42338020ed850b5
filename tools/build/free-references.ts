// Scope analysis for the bundler's output, which is strict-mode JavaScript without `with` or `eval`.
import { children, nodes, type SyntaxNode } from './syntax-tree.ts'

/** An identifier that no enclosing function or block declares. */
export interface Reference {
  readonly name: string
  readonly start: number
  readonly end: number
  /** It is both the key and the value of a property, as in `{ name }`. */
  readonly isShorthand: boolean
  readonly isAssigned: boolean
  /** It is outside every function, so evaluating the statement reads it. */
  readonly isImmediate: boolean
}

const FUNCTIONS = new Set(['FunctionDeclaration', 'FunctionExpression', 'ArrowFunctionExpression'])

/** The references of a top-level statement to globals and to the module's top-level names. */
export function freeReferences(statement: SyntaxNode): readonly Reference[] {
  const references: Reference[] = []
  const inScope: string[] = []
  const shorthands = new Set<number>()
  const assigned = new Set<number>()
  const visit = (node: SyntaxNode, isImmediate: boolean): void => {
    const { type, start, end } = node
    if (type === 'Identifier') {
      const name = node['name'] as string
      if (inScope.includes(name)) return
      const isShorthand = shorthands.has(start)
      const isAssigned = assigned.has(start)
      references.push({ name, start, end, isShorthand, isAssigned, isImmediate })
      return
    }
    if (node['shorthand'] === true) shorthands.add(start)
    if (type === 'AssignmentExpression' || type === 'UpdateExpression') {
      for (const target of targets(node['left'] ?? node['argument'])) assigned.add(target.start)
    }
    const isDeferred = FUNCTIONS.has(type) || (type === 'PropertyDefinition' && !node['static'])
    const head = scopeOf(node)
    const body = bodyScopeOf(node)
    const outerCount = inScope.length
    for (const name of head) inScope.push(name)

    for (const child of children(node)) {
      const seesBody = body.length > 0 && ['BlockStatement', 'SwitchCase'].includes(child.type)
      if (seesBody) inScope.push(...body)
      visit(child, isImmediate && !isDeferred)
      if (seesBody) inScope.length -= body.length
    }
    inScope.length = outerCount
  }
  visit(statement, true)
  return references
}

/** The names that a statement declares in its enclosing block. */
export function declaredNames(statement: SyntaxNode): readonly string[] {
  if (statement.type === 'VariableDeclaration') {
    return nodes(statement['declarations']).flatMap(({ id }) => boundNames(id))
  }
  return statement.type.endsWith('Declaration') ? boundNames(statement['id']) : []
}

function scopeOf(node: SyntaxNode): readonly string[] {
  switch (node.type) {
    case 'FunctionDeclaration':
      return boundNames(node['params'])
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return boundNames([node['id'], node['params']])
    case 'ClassExpression':
      return boundNames(node['id'])
    case 'CatchClause':
      return boundNames(node['param'])
    case 'BlockStatement':
    case 'StaticBlock':
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
      return children(node).flatMap(declaredNames)
    default:
      return []
  }
}

/** The names that parameters and the discriminant of a `switch` cannot see. */
function bodyScopeOf(node: SyntaxNode): readonly string[] {
  if (FUNCTIONS.has(node.type)) return varNames(node)
  if (node.type !== 'SwitchStatement') return []
  return nodes(node['cases']).flatMap(children).flatMap(declaredNames)
}

/** The names that `var` declares anywhere in a function, except in its nested functions. */
function varNames(node: SyntaxNode): readonly string[] {
  return children(node).flatMap((child) => {
    if (FUNCTIONS.has(child.type) || child.type.endsWith('Expression')) return []
    return child['kind'] === 'var' ? declaredNames(child) : varNames(child)
  })
}

function boundNames(patterns: unknown): readonly string[] {
  return targets(patterns).map((identifier) => identifier['name'] as string)
}

/** The identifiers that patterns bind or assign. */
function targets(patterns: unknown): readonly SyntaxNode[] {
  return nodes(patterns).flatMap((node) => {
    if (node.type === 'Identifier') return [node]
    const { properties, elements, value, left, argument } = node
    return targets(properties ?? elements ?? value ?? left ?? argument)
  })
}
