// Finds code that works in Node, but fails in a page or makes a run impossible to repeat.
import type { AnyNode } from 'acorn'
import { declaredNames } from '../../../scenarios/sandbox/modules/syntax-scopes.ts'
import { allNodes, locate, type ParsedModule } from './parse-module.ts'

const NODE_ONLY = 'exists only in Node'
const COMMONJS = 'is CommonJS; use import and export'
const NO_NETWORK = 'needs the network, which the page does not allow'
const USE_SLEEP = 'use env.sleep'
const USE_NOW = 'use env.nowMs'

const UNAVAILABLE = new Map([
  ['process', NODE_ONLY],
  ['global', NODE_ONLY],
  ['setImmediate', NODE_ONLY],
  ['__dirname', NODE_ONLY],
  ['__filename', NODE_ONLY],
  ['import.meta', 'has no value in a page'],
  ['import()', 'cannot be packed; use an import statement'],
  ['require', COMMONJS],
  ['module', COMMONJS],
  ['exports', COMMONJS],
  ['fetch', NO_NETWORK],
  ['WebSocket', NO_NETWORK],
  ['eval', "is forbidden by the page's content security policy"],
])

const UNREPEATABLE = new Map([
  ['setTimeout', USE_SLEEP],
  ['setInterval', USE_SLEEP],
  ['Date.now', USE_NOW],
  ['new Date()', USE_NOW],
  ['performance.now', USE_NOW],
  ['Math.random', 'use fixed values'],
  ['crypto.randomUUID', 'use fixed values'],
])

export interface PageProblems {
  readonly errors: readonly string[]
  readonly warnings: readonly string[]
}

export function findPageProblems(module: ParsedModule): PageProblems {
  const nodes = allNodes(module.program)
  // Scopes are ignored, so a name that the file declares or tests anywhere is never reported.
  const own = new Set(nodes.flatMap(ownNames))
  const errors = new Set<string>()
  const warnings = new Set<string>()
  for (const node of nodes) {
    for (const use of globalUses(node)) {
      if (own.has(use.replace(/^new |\W.*/g, ''))) continue
      const [reason, remedy] = [UNAVAILABLE.get(use), UNREPEATABLE.get(use)]
      if (reason !== undefined) errors.add(`${locate(module, node)}: ${use} ${reason}`)
      if (remedy === undefined) continue
      const effect = 'differs between runs, so links and stepping back will show another run'
      warnings.add(`${locate(module, node)}: ${use} ${effect}; ${remedy}`)
    }
  }
  return { errors: [...errors], warnings: [...warnings] }
}

function ownNames(node: AnyNode): readonly string[] {
  if (node.type === 'CatchClause') return declaredNames(node.param)
  if (node.type === 'UnaryExpression' && node.operator === 'typeof') return nameOf(node.argument)
  if (node.type === 'ImportDeclaration') return node.specifiers.map(({ local }) => local.name)

  const own = node.type.endsWith('Declaration') ? declaredNames(node) : []
  return [...own, ...('params' in node ? node.params.flatMap(declaredNames) : [])]
}

/** Describes the node in the notation of the tables' keys. */
function globalUses(node: AnyNode): readonly string[] {
  switch (node.type) {
    case 'MemberExpression':
      return nameOf(node.object).flatMap((name) => [name, `${name}.${nameOf(node.property)[0]}`])
    case 'CallExpression':
      return nameOf(node.callee)
    case 'NewExpression':
      return nameOf(node.callee).map((name) =>
        node.arguments.length === 0 ? `new ${name}()` : name,
      )
    case 'Identifier':
      return node.name.startsWith('__') ? [node.name] : []
    case 'MetaProperty':
      return [`${node.meta.name}.${node.property.name}`]
    case 'ImportExpression':
      return ['import()']
    default:
      return []
  }
}

function nameOf(node: AnyNode): readonly string[] {
  return node.type === 'Identifier' ? [node.name] : []
}
