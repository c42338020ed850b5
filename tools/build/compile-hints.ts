// V8 skims each function when it loads a script, and parses it again on its first call. It compiles
// a function in parentheses at once. So the build runs a first test on the built package, and puts
// the functions that ran in parentheses. JavaScript has no such form for a method.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAst } from 'rolldown/parseAst'
import { children, type SyntaxNode } from './free-references.ts'
import { DIST } from './manifest.ts'

/** The end positions of the functions that ran, by the path of their script. */
type CalledFunctions = Readonly<Record<string, readonly number[]>>

/** A shorter table is not worth making unreadable. */
const TABLE_CHARACTERS = 2000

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
    writeFileSync(path, withCompileHints(readFileSync(path, 'utf8'), new Set(ends)))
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
    const hoisted: string[] = []
    let text = ''
    let at = node.start
    for (const child of children(node).toSorted((a, b) => a.start - b.start)) {
      // A shorthand property's key and value overlap.
      if (child.start < at) continue
      text += code.slice(at, child.start)
      at = child.end
      if (isBody && child.type === 'FunctionDeclaration' && isCalled(child)) {
        const { name } = child['id'] as { name: string }
        hoisted.push(`\nvar ${name} = (${print(child, node)});`)
      } else text += print(child, node)
    }
    text += code.slice(at, node.end)
    // A declaration is initialized before the body's first statement.
    return hoisted.length === 0 ? text : `{${hoisted.join('')}${text.slice(1)}`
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
      return escapeNonAscii(JSON.stringify(node['value']))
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

function escapeNonAscii(text: string): string {
  return text.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
