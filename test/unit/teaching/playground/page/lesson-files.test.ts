import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createContext, runInContext } from 'node:vm'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  NotPortableError,
  packLessons,
} from '../../../../../teaching/playground/page/pack-lessons.ts'
import { loadPackedLessons } from '../../../../../teaching/playground/page/packed-lessons.ts'

type Files = Readonly<Record<string, string | Buffer>>

/** Returns the path of the first file. */
function write(files: Files): string {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content)
  }
  return join(directory, Object.keys(files)[0]!)
}

/** Evaluates the packed files as the worker does, and returns the default export of the first. */
async function evaluate(files: Files): Promise<unknown> {
  const scope = createContext({}, { codeGeneration: { strings: false } })
  runInContext(packLessons([write(files)]).script, scope)
  return (await loadPackedLessons(scope))[0]
}

describe('packed lesson files', () => {
  it('keep the meaning of every form of import and export', async () => {
    const result = await evaluate({
      'lesson.ts': `#!/usr/bin/env node
        import { list, type Round } from 'kafkette/lesson'
        import next, { counter, 'odd name' as odd } from './lib/counter.mts'
        import * as all from './lib/all.js'
        import data from './data.json' with { type: 'json' }
        const before: number = counter
        import './lib/counter.mts'
        [1, 2].forEach(next)
        let n = await Promise.resolve(3)
        export default (0, { before, counter, odd, data, keys: Object.keys(all).sort(), own: all.first,
          text: list(['a', 'b']), again: all.renamed === next, less: all.less, n, self: this })
        // no line break follows`,
      'lib/counter.mts': `export let counter = 0, { a: [first], ...rest } = { a: [1] }
        export default function next(): void { counter += 1 }
        export { first as 'odd name' }`,
      'lib/all.js': `let n = 1
        export const first = 'own', less = 0<!--n
        export * from './counter.mts'
        export * as nested from './counter.mts'
        export { default as renamed } from './counter.mts'
        export default class {}
        [0].at(0)`,
      'data.json': '{ "keys": ["</script>"] }',
    })
    expect(result).toEqual({
      before: 0,
      counter: 2,
      odd: 1,
      data: { keys: ['</script>'] },
      keys: ['counter', 'default', 'first', 'less', 'nested', 'odd name', 'renamed', 'rest'],
      own: 'own',
      text: 'a, b',
      again: true,
      less: true,
      n: 3,
      self: undefined,
    })
  })

  it.each([
    ['a BOM and CRLF', Buffer.from('\uFEFFexport default `é\r\n`\r\n')],
    ['UTF-16', Buffer.from('\uFEFFexport default `é\n`', 'utf16le')],
  ])('read %s', async (_, bytes) => {
    expect(await evaluate({ 'lesson.ts': bytes })).toBe('é\n')
  })

  it('run in strict mode, and report a failure in the page', async () => {
    await expect(evaluate({ 'lesson.js': 'undeclared = 1' })).rejects.toThrow(
      /A lesson file of this page failed to load: .*undeclared is not defined/,
    )
  })

  it.each([
    ["import fs from 'node:fs'", 'cannot import "node:fs" in a page'],
    ["export * from 'lodash'", 'cannot import "lodash" in a page'],
    ["import '../lesson.ts'", 'cannot import "../lesson.ts" in a page, because the files import'],
    ["const f = () => import('./x.ts')", 'import() cannot be packed'],
    ["const { x } = require('x')", 'require is CommonJS'],
    ['const f = () => process.env.HOME', 'process exists only in Node'],
    ['const here = import.meta.url', 'import.meta has no value in a page'],
    ["await fetch('/')", 'fetch needs the network'],
  ])('reject %s, with the file and the line', (code, message) => {
    const path = write({ 'lesson.ts': "import './lib/part.ts'", 'lib/part.ts': `\n\n${code}` })
    expect(() => packLessons([path])).toThrow(NotPortableError)
    expect(() => packLessons([path])).toThrow(`part.ts:3: ${message}`)
  })

  it.each([
    ['lesson.ts', '\nconst a: = 1', 'lesson.ts:2: Unexpected token'],
    ['lesson.ts', '\nenum\tA {}', 'lesson.ts:2: TypeScript enum is not supported'],
    ['lesson.js', '\nlet a\nlet a', "lesson.js:3: Identifier 'a' has already been declared"],
    ['lesson.js', "\nimport './part.js'", /lesson.js:2: .*\(did you mean "\.\/part\.ts"\?\)/],
  ])('report the line of a mistake in %s: %j', (name, code, message) => {
    expect(() => packLessons([write({ [name]: code, 'part.ts': '' })])).toThrow(message)
  })

  it("warn of code that cannot be repeated, but accept a file's own names", () => {
    const code = `const process = (fetch) => fetch(new Date(0))
      process.call(typeof global === 'object' && global.x)
      export default [Math.random(), new Date()]`
    expect(packLessons([write({ 'lesson.js': code })]).warnings).toEqual([
      expect.stringContaining('lesson.js:3: Math.random differs between runs'),
      expect.stringContaining('lesson.js:3: new Date() differs between runs'),
    ])
  })
})
