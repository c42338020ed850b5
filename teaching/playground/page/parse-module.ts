import modules from 'node:module'
import { getLineInfo, parse, type AnyNode, type Program } from 'acorn'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { readLimitedText } from '../../../src/real/input-file.ts'
import { forEachChild } from '../../../scenarios/sandbox/modules/syntax-scopes.ts'

/** A teacher's file as an ES module. */
export interface ParsedModule {
  /** The path as messages show it. */
  readonly file: string
  /** JavaScript, in which everything has the position that it has in the file. */
  readonly code: string
  readonly program: Program
}

/** Reads JavaScript, TypeScript or JSON. Throws `ConfigError`, with the line of a syntax error. */
export function parseModule(file: string): ParsedModule {
  const text = readLimitedText(file)
  try {
    const code = toJavaScript(file, text)
    return { file, code, program: parse(code, { ecmaVersion: 'latest', sourceType: 'module' }) }
  } catch (error) {
    // acorn reports the position in `loc`, and Node in the first line of the stack.
    const { loc, stack = '' } = error as { loc?: { line: number }; stack?: string }
    const line = loc?.line ?? /^:(\d+)\n/.exec(stack)?.[1]
    const message = messageOf(error).replace(/ \(\d+:\d+\)$|\n[^]*/, '')
    throw new ConfigError(`${line === undefined ? file : `${file}:${line}`}: ${message}`)
  }
}

function toJavaScript(file: string, text: string): string {
  if (/\.[cm]?ts$/.test(file)) return modules.stripTypeScriptTypes(text)
  if (!file.endsWith('.json')) return text
  return `export default JSON.parse(${JSON.stringify(JSON.stringify(JSON.parse(text)))})`
}

/** Returns `file:line`. */
export function locate(
  { file, code }: ParsedModule,
  { start }: { readonly start: number },
): string {
  return `${file}:${getLineInfo(code, start).line}`
}

/** The node and all its descendants, in source order. */
export function allNodes(root: AnyNode): readonly AnyNode[] {
  const nodes = new Set([root])
  for (const node of nodes) forEachChild(node, (child) => nodes.add(child))
  return [...nodes].sort((a, b) => a.start - b.start)
}
