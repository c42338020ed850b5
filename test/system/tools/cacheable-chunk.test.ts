// Splits a chunk of a tiny package and loads it in consecutive processes.
import { execFileSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { makeCacheable } from '../../../tools/build/cacheable-chunk.ts'
import { Chunk } from '../../../tools/build/chunk.ts'

const LOADER = new URL('../../../src/real/code-cache.ts', import.meta.url)
const PART = `import { sep } from "node:path"
import { word } from "./word.js"
import { s as save } from "./loader.js"
const greet = (name) => word + sep + name
const later = async () => (await import("./word.js")).word
const here = () => import.meta.url
const load = (specifier) => import(specifier)
export { greet as g, word as w, later, here, load, save }
`
const USE = `
import { g, w, later, here, save } from './dist/chunks/part.js'
console.log(g('you'), w, await later(), here())
save()`
const SHARE = `
import { load } from './dist/chunks/part.js'
import { state } from './dist/entry.js'
const others = [import('./dist/chunks/word.js'), ...['./word.js', './plain.js', '../entry.js'].map(load)]
console.log((await Promise.all(others)).map((other) => other.state === state).join())`

describe('a cacheable chunk', () => {
  const bundled = new Map<string, string>()
  let folder = ''

  beforeEach(() => {
    bundled.clear()
    folder = mkdtempSync(join(tmpdir(), 'kafkette-kept-'))
    mkdirSync(join(folder, 'dist/chunks'), { recursive: true })
    const loader = stripTypeScriptTypes(readFileSync(LOADER, 'utf8')).replaceAll(/^export /gm, '')
    copyFileSync(new URL('node-version.ts', LOADER), join(folder, 'dist/chunks/node-version.ts'))
    writeFileSync(join(folder, 'package.json'), '{"type":"module"}')
    bundled.set('chunks/loader.js', `${loader}\nexport { linkChunk as l, saveCodeCache as s }`)
    bundled.set('chunks/word.js', "const word = 'hello'\nconst state = {}\nexport { word, state }")
    bundled.set('chunks/plain.js', "export { state } from './word.js'")
    bundled.set('entry.js', "import { state as s } from './chunks/word.js'\nexport { s as state }")
    split('part', PART, ['entry.js'])
  })

  function write(file: string, code: string): void {
    writeFileSync(join(folder, 'dist', file), code)
  }

  function split(name: string, code: string, entries: readonly string[] = []): void {
    const file = `chunks/${name}.js`
    bundled.set(file, code)
    // The tests import the chunk, which keeps its module only if the package does so too.
    bundled.set('chunks/importer.js', `import("./${name}.js")`)
    const chunks = new Map([...bundled].map(([path, text]) => [path, new Chunk(path, text)]))

    const scripts = makeCacheable(chunks, { cached: [file], loader: 'chunks/loader.js', entries })
    for (const script of scripts) write(script.file, script.text.toString())
    for (const chunk of chunks.values()) write(chunk.file, chunk.printModule().toString())
  }

  afterEach(() => {
    rmSync(folder, { recursive: true })
  })

  function use(env: Readonly<Record<string, string>> = {}, program = USE): string {
    const args = ['--input-type=module', '-e', program]
    return execFileSync(process.execPath, args, {
      cwd: folder,
      env: { ...process.env, ...env },
      encoding: 'utf8',
    })
  }

  function cacheFiles(): readonly string[] {
    const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    return files
      .filter((entry) => entry.isFile() && entry.parentPath.includes('.cache'))
      .map((entry) => join(entry.parentPath, entry.name))
      .sort()
  }

  it('exports the same, and is compiled by the first process only', () => {
    const output = use()
    expect(output).toMatch(/^hello\/you hello hello file:.*\/part\.js\n$/)
    const [file = '', ...others] = cacheFiles()
    expect(others).toEqual([file.replace(/part$/, 'word')])
    const { mtimeMs } = statSync(file)
    expect(use()).toBe(output)
    expect(statSync(file).mtimeMs).toBe(mtimeMs)
  })

  it('runs once, however it is imported', () => {
    expect(use({}, SHARE)).toBe('true,true,true,true\n')
  })

  it('needs no module if other chunks only import it statically', () => {
    bundled.set('chunks/shared.js', 'const state = {}\nexport { state }')
    const user = 'import { state } from "./shared.js"\nconst URL = state\nexport { URL as state }'
    bundled.set('chunks/module.js', user)
    split('script', user)

    const program = `import { state as a } from './dist/chunks/module.js'
      import { state as b } from './dist/chunks/script.js'
      console.log(a, a === b)`
    expect(use({}, program)).toBe('{} true\n')
    expect(readdirSync(join(folder, 'dist/chunks'))).not.toContain('shared.js')
  })

  it('ignores a stale cache, even if the source has the same length and an older time', () => {
    use()
    const part = join(folder, 'dist/chunks/part.cjs')
    writeFileSync(part, readFileSync(part, 'utf8').replace('word + sep', 'word + "-"'))
    utimesSync(part, new Date(0), new Date(0))
    expect(use()).toMatch(/^hello-you /)
  })

  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['empty', () => Buffer.alloc(0)],
    ['truncated', (bytes) => bytes.subarray(0, bytes.length >> 1)],
    ['half zeroed', (bytes) => bytes.fill(0, bytes.length >> 1)],
    [
      'wrong in one byte',
      (bytes) => bytes.fill('W', bytes.indexOf('word.js'), bytes.indexOf('ord.js')),
    ],
  ])('ignores and replaces a cache file that is %s', (_, corrupt) => {
    const output = use()
    const [file = ''] = cacheFiles()
    const corrupted = corrupt(readFileSync(file))
    writeFileSync(file, corrupted)
    expect(use()).toBe(output)
    expect(readFileSync(file).equals(corrupted)).toBe(false)
  })

  it('resolves specifiers as a module does', () => {
    split('finder', 'const found = import.meta.resolve("./word.js")\nexport { found }\n')
    const program = "import { found } from './dist/chunks/finder.js'; console.log(found)"
    expect(use({}, program)).toMatch(/^file:.*\/dist\/chunks\/word\.js\n$/)
  })

  it('leaves module syntax inside strings alone', () => {
    const line = 'const hint = "call import(import.meta.url)"'
    split('hint', `${line}\nexport { hint }\n`)
    expect(readFileSync(join(folder, 'dist/chunks/hint.cjs'), 'utf8')).toContain(line)
  })

  it('writes no cache if caching is disabled', () => {
    const output = use({ NODE_DISABLE_COMPILE_CACHE: '1' })
    expect(output).toMatch(/^hello\/you /)
    expect(cacheFiles()).toEqual([])
  })

  it.each([
    ['reassigns its export "count"', 'let count = 0\ncount++\nexport { count }'],
    ['imports "kafkajs"', 'import "kafkajs"'],
    ['has an export that is not a list of names', 'export * from "./word.js"'],
  ])('fails the build if it %s', (reason, code) => {
    expect(() => split('odd', code)).toThrow(reason)
  })
})
