/** An ESTree node. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [property: string]: unknown
}

/** These hold a name instead of an expression, unless the node is computed. */
const NAME_PROPERTIES = new Set(['key', 'property', 'label', 'meta'])

/** Visits a node and then its descendants. */
export function walk(node: SyntaxNode, visit: (node: SyntaxNode) => void): void {
  visit(node)
  for (const child of children(node)) walk(child, visit)
}

/** The child nodes, without the names of properties and labels. */
export function children(node: SyntaxNode): readonly SyntaxNode[] {
  const found: SyntaxNode[] = []
  for (const key in node) {
    const value = node[key]
    if (typeof value !== 'object') continue
    if (!NAME_PROPERTIES.has(key) || node['computed'] === true) collectNodes(value, found)
  }
  return found
}

/** The nodes in a property's value, which may be a node, null or nested arrays. */
export function nodes(value: unknown): readonly SyntaxNode[] {
  const found: SyntaxNode[] = []
  collectNodes(value, found)
  return found
}

function collectNodes(value: unknown, found: SyntaxNode[]): void {
  if (Array.isArray(value)) {
    for (const item of value) collectNodes(item, found)
  } else if (typeof value === 'object' && value !== null && 'type' in value) {
    found.push(value as SyntaxNode)
  }
}
