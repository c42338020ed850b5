// V8 skims each function when it loads a script, and parses it again on its first call. It compiles
// a function in parentheses at once. So the build runs a first test on the bundle, and puts
// the functions that ran in parentheses. JavaScript has no such form for a method.
import type MagicString from 'magic-string'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Chunk, Chunks } from './chunk.ts'
import { writeOutput } from './manifest.ts'
import { isMarker, MARKER } from './optional-scripts.ts'
import { children, type SyntaxNode } from './syntax-tree.ts'

/** The end positions of the functions that ran, by the file of their chunk. */
type CalledFunctions = Readonly<Record<string, readonly number[]>>

/** Writes the bundler's unedited code to `dist`, and runs a first test on it. */
export function findCalledFunctions(chunks: Chunks, dist: string): CalledFunctions {
  for (const [file, { text }] of chunks) writeOutput(join(dist, file), text.original)

  const args = [join(import.meta.dirname, 'first-test.ts'), dist, MARKER]
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' }
  return JSON.parse(
    execFileSync(process.execPath, args, { env, encoding: 'utf8' }),
  ) as CalledFunctions
}

/** Puts the functions that end at the given positions in parentheses, with their names unchanged. */
export function addCompileHints({ text, body }: Chunk, called: ReadonlySet<number>): void {
  const visit = (node: SyntaxNode, parent: SyntaxNode | null): void => {
    const inner = children(node)
    for (const child of inner) visit(child, node)

    const isExpression = node.type === 'ArrowFunctionExpression' || isPlainFunction(node, parent)
    if (isExpression && called.has(node.end))
      text.prependRight(node.start, '(').appendLeft(node.end, ')')

    const isBody = node.type === 'BlockStatement' && parent?.type.includes('Function') === true
    if (isBody) hoistDeclarations(text, inner, called)
  }

  const statements = body.statements.map(({ node }) => node)
  for (const node of statements) visit(node, null)
  hoistDeclarations(text, statements, called)
}

/**
 * A declaration cannot be in parentheses, so it becomes a variable at the start of its body or its
 * source file. Files do not import each other in cycles.
 */
function hoistDeclarations(
  text: MagicString,
  statements: readonly SyntaxNode[],
  called: ReadonlySet<number>,
): void {
  let top: number | undefined
  for (const node of statements) {
    if (isMarker(text, node) || typeof node['directive'] === 'string') {
      top = undefined
    } else if (node.type === 'FunctionDeclaration' && called.has(node.end)) {
      const { name } = node['id'] as { name: string }
      text.prependRight(node.start, `var ${name} = (`).appendLeft(node.end, ');')
      if (top !== undefined) text.appendLeft(node.end, '\n').move(node.start, node.end, top)
    } else {
      top ??= node.start
    }
  }
}

/** The syntax tree also has a function expression for each method and accessor. */
function isPlainFunction({ type }: SyntaxNode, parent: SyntaxNode | null): boolean {
  if (type !== 'FunctionExpression' || parent?.type === 'MethodDefinition') return false
  return parent?.type !== 'Property' || (parent['kind'] === 'init' && parent['method'] !== true)
}
