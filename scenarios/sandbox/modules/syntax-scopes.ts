// Finds the names that each construct of strict-mode JavaScript declares.
import type { AnyNode, Identifier, Literal } from 'acorn'

type OptionalNode = AnyNode | null | undefined

function isNode(value: unknown): value is AnyNode {
  return typeof value === 'object' && value !== null && 'type' in value
}

export function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value)
}

export function forEachChild(node: AnyNode, visit: (child: AnyNode) => void): void {
  for (const value of Object.values(node) as unknown[]) {
    if (Array.isArray(value)) {
      for (const item of value) if (isNode(item)) visit(item)
    } else if (isNode(value)) visit(value)
  }
}

/** The names that a declaration or a binding pattern introduces. */
export function declaredNames(node: OptionalNode): string[] {
  switch (node?.type) {
    case 'Identifier':
      return [node.name]
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id }) => declaredNames(id))
    case 'FunctionDeclaration':
    case 'ClassDeclaration':
      return declaredNames(node.id)
    case 'ObjectPattern':
      return node.properties.flatMap(declaredNames)
    case 'ArrayPattern':
      return node.elements.flatMap(declaredNames)
    case 'Property':
      return declaredNames(node.value)
    case 'AssignmentPattern':
      return declaredNames(node.left)
    case 'RestElement':
      return declaredNames(node.argument)
    default:
      return []
  }
}

/** The `var` declarations of a function body, at any depth. */
export function hoistedNames(body: AnyNode, names: string[] = []): string[] {
  forEachChild(body, (child) => {
    if (child.type === 'VariableDeclaration') {
      if (child.kind === 'var') names.push(...declaredNames(child))
    } else if (/(Statement|Case|Clause)$/.test(child.type)) hoistedNames(child, names)
  })
  return names
}

/** The names that are in scope in all children of a block, a loop, a catch clause or a class. */
export function scopedNames(node: AnyNode): readonly string[] | null {
  switch (node.type) {
    case 'BlockStatement':
      return node.body.flatMap(declaredNames)
    case 'StaticBlock':
      return hoistedNames(node, node.body.flatMap(declaredNames))
    case 'ForStatement':
      return node.init?.type === 'VariableDeclaration' ? declaredNames(node.init) : null
    case 'ForInStatement':
    case 'ForOfStatement':
      return node.left.type === 'VariableDeclaration' ? declaredNames(node.left) : null
    case 'CatchClause':
      return declaredNames(node.param)
    case 'ClassExpression':
      return declaredNames(node.id)
    default:
      return null
  }
}
