import { parseAst } from 'rolldown/parseAst'
import { describe, expect, it } from 'vitest'
import { Chunk } from '../../../tools/build/chunk.ts'
import { freeReferences } from '../../../tools/build/free-references.ts'
import { markSourceFiles, splitOptionalCode } from '../../../tools/build/optional-scripts.ts'
import type { SyntaxNode } from '../../../tools/build/syntax-tree.ts'

/** Splits a chunk with the files `main.ts` and `extra.ts`, of which the second is optional. */
function split(extra: string, main: string, others: Record<string, string> = {}) {
  const code = `// extra.ts\n${extra}\n// main.ts\n${main}\n`
  const marked = markSourceFiles(code, new Set(['extra.ts', 'main.ts']))
  const files = Object.entries({ 'chunks/host.js': marked.toString(), ...others })
  const chunks = new Map(files.map(([file, text]) => [file, new Chunk(file, text)]))

  const scripts = splitOptionalCode(chunks, (path) => (path === 'extra.ts' ? 'extra' : undefined))
  const modules = [...chunks].map(([file, chunk]) => ({ file, text: chunk.printModule() }))
  return new Map([...scripts, ...modules].map(({ file, text }) => [file, text.toString()]))
}

describe('splitOptionalCode', () => {
  it('moves a feature into a script, which other chunks reach through its loader', () => {
    const user =
      'import { a as Tool } from "./host.js";\nconst make = () => [new Tool(), { Tool }];'
    const files = split('class Extra { size = SIZE }', 'const SIZE = 1;\nexport { Extra as a };', {
      'chunks/user.js': user,
    })
    expect(files.get('chunks/host.js')).not.toContain('class Extra')
    expect(files.get('chunks/host.extra.cjs')).toMatch(/,SIZE\).*class Extra.*return \{Extra\}/s)
    expect(files.get('chunks/user.js')).toContain(
      '[new ($extra0().Extra)(), { Tool: ($extra0().Extra) }]',
    )
  })

  it('rejects a use during import', () => {
    expect(() => split('class Extra {}', 'class Main extends Extra {}')).toThrow(
      'main.ts reads "Extra" of the optional feature "extra" during import',
    )
  })

  it('rejects a reassigned variable, of which the other side would see a copy', () => {
    expect(() => split('const read = () => count;', 'let count = 0;\ncount += 1;')).toThrow(
      'extra.ts uses "count", which is reassigned',
    )
  })
})

describe('freeReferences', () => {
  it.each([
    ['(a, { b, c: [d = e], ...f }) => a + b + c + d + f', 'e c'],
    ['(function a() { if (b) { var c } return a + c })', 'b'],
    ['{ { const a = 1; a } a }', 'a'],
    ['for (const a of b) a.c[d]', 'b d'],
    ['try { a } catch ({ a, b }) { a + b }', 'a'],
    ['switch (a) { case b: let c; default: c }', 'a b'],
    ['(class A extends B { a = A; [b]() {} static { let c; c } })', 'B b'],
    ['a: for (;;) { ({ b: c, d }); break a }', 'c d'],
    ['(function (a = b) { var b })', 'b'],
    ['switch (a) { case 1: let a }', 'a'],
  ])('finds the outer names in %s', (code, names) => {
    const [statement] = parseAst(code).body as unknown as SyntaxNode[]
    const references = freeReferences(statement!).toSorted((a, b) => a.start - b.start)
    expect(references.map(({ name }) => name).join(' ')).toBe(names)
  })
})
