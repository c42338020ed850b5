// V8 skims each function when it loads a script, and parses it again on its first call. It compiles
// a function in parentheses at once. So the build runs a first test on the built package, and puts
// the functions that ran in parentheses. JavaScript has no such form for a method.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAst } from 'rolldown/parseAst'
import { compactScript } from './compact-script.ts'
import { children, type SyntaxNode } from './free-references.ts'
import { DIST } from './manifest.ts'

/** The end positions of the functions that ran, by the path of their script. */
type CalledFunctions = Readonly<Record<string, readonly number[]>>

/** A shorter table is not worth making unreadable. */
const TABLE_CHARACTERS = 2000
/** optional-scripts.ts writes this before the statements of each of our source files. */
const FILE_COMMENT = /\/\/ \S+\.ts\n$/

/** Rewrites the scripts that a first test loads. */
export function addCompileHints(): void {
  const output = execFileSync(
    process.execPath,
    [join(import.meta.dirname, 'first-test.ts'), DIST],
    {
      env: { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' },
      encoding: 'utf8',
    },
  )
  for (const [path, ends] of Object.entries(JSON.parse(output) as CalledFunctions)) {
    const hinted = withCompileHints(readFileSync(path, 'utf8'), new Set(ends))
    writeFileSync(path, compactScript(path, hinted))
  }
}

/**
 * Puts the functions that end at the given positions in parentheses, with their names unchanged.
 * Also replaces large arrays of constants with JSON, which V8 parses faster.
 */
export function withCompileHints(code: string, called: ReadonlySet<number>): string {
  const isCalled = (node: SyntaxNode): boolean => called.has(node.end)
  const print = (node: SyntaxNode, parent: SyntaxNode | null): string => {
    const text = printTable(node) ?? printChildren(node, parent)
    const isExpression = node.type === 'ArrowFunctionExpression' || isPlainFunction(node, parent)
    return isExpression && isCalled(node) ? `(${text})` : text
  }
  const printTable = (node: SyntaxNode): string | null => {
    if (node.type !== 'ArrayExpression' || node.end - node.start < TABLE_CHARACTERS) return null
    const elements = node['elements'] as readonly (SyntaxNode | null)[]
    if (elements.some((each) => each === null || each.type === 'SpreadElement')) return null
    const constants = elements.map(toJson)
    const json = `[${constants.map((each) => each ?? 'null').join()}]`
    if (json.length < TABLE_CHARACTERS / 2) return null
    const parsed = `JSON.parse('${json.replaceAll(/['\\]/g, '\\$&')}')`
    const others = elements.flatMap((each, index) =>
      constants[index] === null ? `${index}: ${print(each!, node)}` : [],
    )
    return others.length === 0 ? parsed : `Object.assign(${parsed}, {${others.join()}})`
  }
  const printChildren = (node: SyntaxNode, parent: SyntaxNode | null): string => {
    const isBody = node.type === 'BlockStatement' && parent?.type.includes('Function') === true
    const parts = [isBody ? '{' : '']
    let at = node.start + (isBody ? 1 : 0)
    // Where the body or the current source file starts. Files do not import each other in cycles.
    let top = 0
    for (const child of children(node).toSorted((a, b) => a.start - b.start)) {
      // A shorthand property's key and value overlap.
      if (child.start < at) continue
      parts.push(code.slice(at, child.start))
      if (isBody && FILE_COMMENT.test(parts.at(-1)!)) top = parts.length - 1
      at = child.end
      if (isBody && child.type === 'FunctionDeclaration' && isCalled(child)) {
        const { name } = child['id'] as { name: string }
        parts[top] += `var ${name} = (${print(child, node)});\n`
      } else parts.push(print(child, node))
    }
    return parts.join('') + code.slice(at, node.end)
  }
  return print({ ...(parseAst(code) as unknown as SyntaxNode), start: 0, end: code.length }, null)
}

/** The syntax tree also has a function expression for each method and accessor. */
function isPlainFunction({ type }: SyntaxNode, parent: SyntaxNode | null): boolean {
  if (type !== 'FunctionExpression' || parent?.type === 'MethodDefinition') return false
  return parent?.type !== 'Property' || (parent['kind'] === 'init' && parent['method'] !== true)
}

/** Returns null unless the expression consists only of constants. */
function toJson(node: SyntaxNode | null): string | null {
  const list = (open: string, items: readonly (string | null)[], close: string): string | null =>
    items.includes(null) ? null : `${open}${items.join()}${close}`
  switch (node?.type) {
    case 'ArrayExpression':
      return list('[', (node['elements'] as SyntaxNode[]).map(toJson), ']')
    case 'ObjectExpression':
      return list('{', (node['properties'] as SyntaxNode[]).map(toJson), '}')
    case 'Property': {
      const { name } = node['key'] as { name?: string }
      const value = toJson(node['value'] as SyntaxNode)
      const isPlain = node['computed'] !== true && name !== undefined && name !== '__proto__'
      return isPlain && value !== null ? `"${name}":${value}` : null
    }
    case 'Literal':
      if ('regex' in node || 'bigint' in node || node['value'] === Infinity) return null
      return JSON.stringify(node['value'])
    case 'UnaryExpression': {
      const value = toJson(node['argument'] as SyntaxNode)
      return node['operator'] === '-' && /^\d/.test(value ?? '') ? `-${value}` : null
    }
    case 'Identifier':
      return node['name'] === 'Infinity' ? '1e999' : null
    default:
      return null
  }
}
