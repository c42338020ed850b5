import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { loadPlugins, type LoadedPlugins } from '../../../../connect/main/plugin-path.ts'

let folder: string
let lines: string[]

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'plugin-path-'))
  lines = []
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** A module whose export is a transform of this class. */
function transform(className: string): string {
  return `export const plugin = {
    kind: 'transform', className: '${className}', version: '1',
    config: { keys: new Map(), parse: () => null }, create: () => ({ apply: (record) => record }),
  }\n`
}

function file(name: string, text: string): string {
  const path = join(folder, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  return path
}

async function load(...entries: readonly string[]): Promise<LoadedPlugins> {
  const path = { 'plugin.path': entries.join(', ') }
  return await loadPlugins(path, ({ message }) => lines.push(message))
}

const names = ({ plugins }: LoadedPlugins): readonly string[] =>
  plugins.map(({ className }) => className)

describe('plugin.path', () => {
  it('loads files, directories and package exports', async () => {
    const single = file('one.mjs', transform('a.One'))
    file('many/two.js', `${transform('a.Two')}export default [plugin]`)
    file('many/package.json', '{"type":"module"}')
    file('many/index.js', "export * from './two.js'")
    file('packages/x/package.json', '{"type":"module","exports":{".":{"import":"./lib.js"}}}')
    file('packages/x/lib.js', transform('a.Three'))
    file('packages/four.mjs', transform('a.Four'))
    file('packages/four.test.mjs', 'throw new Error("a test was loaded")')
    file('packages/notes.txt', 'nothing')
    const loaded = await load(single, join(folder, 'many'), join(folder, 'packages'))
    expect(names(loaded)).toEqual(['a.One', 'a.Two', 'a.Four', 'a.Three'])
    expect(loaded.modules).toContain(pathToFileURL(single).href)
    expect(lines).toEqual([])
  })

  it('loads TypeScript files', async () => {
    const path = file('typed.mts', `const n: number = 1\n${transform('a.Typed')}`)
    expect(names(await load(path))).toEqual(['a.Typed'])
  })

  it('logs one line for a broken module, and loads the others', async () => {
    const good = file('good.mjs', transform('a.Good'))
    const broken = file('broken.mjs', "import 'no-such-package'")
    const half = file(
      'half.mjs',
      "export const x = { kind: 'source', className: 'a.Half', version: '1' }",
    )
    const odd = file('odd.mjs', "export const y = { kind: 'conector', className: 'a.Odd' }")
    const empty = file('empty.mjs', 'export const z = 1')
    const loaded = await load(broken, half, odd, empty, join(folder, 'gone/x'), good)
    expect(names(loaded)).toEqual(['a.Good'])
    expect(lines).toEqual([
      expect.stringMatching(/cannot load .*broken.mjs: .*no-such-package/),
      expect.stringContaining('its export x (a.Half) has no config; create one with defineConfig'),
      expect.stringContaining('its export y has kind "conector", expected one of source, sink'),
      expect.stringContaining('empty.mjs exports no plugin'),
      expect.stringContaining('is not a file, a directory or an installed package'),
    ])
    expect(lines.every((line) => !line.includes('\n'))).toBe(true)
  })

  it('finds installed packages by name, and skips directories of jar files', async () => {
    file('java/connector.jar', '')
    await load('picocolors', join(folder, 'java'), 'no-such-package')
    expect(lines).toEqual([
      'plugin.path: picocolors exports no plugin; expected an object with kind and className',
      expect.stringContaining('jar files are not loaded'),
      expect.stringContaining('no-such-package is not a file'),
    ])
  })
})

it('warns that a jar file is not loaded', async () => {
  const jar = file('connect-file.jar', 'PK')
  await load(jar)
  expect(lines).toEqual([`plugin.path: ${jar} has no JavaScript modules; jar files are not loaded`])
})
