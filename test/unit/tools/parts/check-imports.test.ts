import { describe, expect, it } from 'vitest'
import { checkImports } from '../../../../tools/parts/check-imports.ts'
import { parseDepsList } from '../../../../tools/parts/deps-list.ts'
import { listImports } from '../../../../tools/parts/imports.ts'

function check(lists: Record<string, string>, graph: Record<string, string[]>) {
  return checkImports(
    Object.entries(lists).map(([part, text]) => parseDepsList(part, text)),
    new Map(Object.entries(graph)),
  )
}

describe('an import of another part', () => {
  const lists = { app: '[imports]\nlib/', lib: '[public]\nindex.ts' }
  const lib = { 'lib/index.ts': ['lib/inner.ts'], 'lib/inner.ts': [] }

  it('passes if one list allows it and the other makes it public', () => {
    expect(check(lists, { ...lib, 'app/a.ts': ['lib/index.ts'] })).toEqual([])
  })

  it('fails for a private file', () => {
    expect(check(lists, { ...lib, 'app/a.ts': ['lib/index.ts', 'lib/inner.ts'] })).toEqual([
      'app/a.ts imports lib/inner.ts, which is not public in lib/DEPS.list',
    ])
  })

  it('fails if the importer does not allow the part', () => {
    expect(check({ ...lists, app: '' }, { ...lib, 'app/a.ts': ['lib/index.ts'] })).toEqual([
      'app/a.ts imports lib/index.ts, which app/DEPS.list does not allow',
    ])
  })

  it('may be private under "*", unless it is forbidden', () => {
    const graph = { ...lib, 'app/a.ts': ['lib/inner.ts', 'test/support.ts'] }

    expect(check({ app: '[imports]\n* !test/', lib: '' }, graph)).toEqual([
      'app/a.ts imports test/support.ts, which app/DEPS.list forbids',
    ])
  })

  it('fails if it closes a cycle, although both lists allow it', () => {
    const list = (other: string) => `[public]\nindex.ts\n[imports]\n${other}/`
    const graph = { 'a/index.ts': ['b/index.ts'], 'b/index.ts': ['a/index.ts'] }

    expect(check({ a: list('b'), b: list('a') }, graph)).toEqual([
      'Parts import each other: a > b > a',
    ])
  })
})

describe('a section for some folders', () => {
  it('allows a module only there', () => {
    const graph = { 'app/real/a.ts': ['node:fs'], 'app/core/b.ts': ['node:fs'] }

    expect(check({ app: '[imports: real/]\nnode:*' }, graph)).toEqual([
      'app/core/b.ts imports node:fs, which app/DEPS.list does not allow',
    ])
  })

  it('forbids what another section allows, and files of its own part', () => {
    const list = '[imports]\nnode:*\n[imports: judge/]\n!node:* !app/watch/'
    const graph = { 'app/watch/a.ts': ['node:fs'], 'app/judge/b.ts': ['node:fs', 'app/watch/a.ts'] }

    expect(check({ app: list }, graph)).toEqual([
      'app/judge/b.ts imports node:fs, which app/DEPS.list forbids',
      'app/judge/b.ts imports app/watch/a.ts, which app/DEPS.list forbids',
    ])
  })
})

describe('layers', () => {
  const lists = { app: '[layers]\nlog/\nleft/ right/\nlog/tool.ts' }
  const files = {
    'app/log/a.ts': [],
    'app/log/tool.ts': [],
    'app/left/a.ts': [],
    'app/right/a.ts': [],
  }

  it.each([
    ['app/left/b.ts', 'app/log/a.ts', 0],
    ['app/left/b.ts', 'app/left/a.ts', 0],
    ['app/log/tool.ts', 'app/left/a.ts', 0],
    ['app/log/b.ts', 'app/left/a.ts', 1],
    ['app/left/b.ts', 'app/right/a.ts', 1],
    ['app/log/b.ts', 'app/log/tool.ts', 1],
  ])('%s importing %s has %i problems', (file, target, count) => {
    expect(check(lists, { ...files, [file]: [target] })).toHaveLength(count)
  })

  it('must cover every file', () => {
    expect(check(lists, { ...files, 'app/new/a.ts': [] })).toEqual([
      'app/DEPS.list: app/new/a.ts is in no layer',
    ])
  })
})

describe('a list', () => {
  it('has no entry that nothing uses', () => {
    const list = '[public]\na.ts\n[imports]\nnode:fs\n[imports: gone/]\n[layers]\na.ts old/'

    expect(check({ app: list }, { 'app/a.ts': [] })).toEqual(
      ['app/a.ts', 'app/old/', 'app/gone/', 'node:fs'].map(
        (entry) => `app/DEPS.list: nothing uses ${entry}; remove it`,
      ),
    )
  })

  it.each([
    ['lib', 25, []],
    ['lib', 26, ['lib/DEPS.list: expected at most 25 public files, but found 26']],
    ['src', 26, []],
  ])('of %s counts the %i files of a public folder', (part, count, problems) => {
    const files = Array.from({ length: count }, (_, index) => [`${part}/api/${index}.ts`, []])
    const graph = { ...Object.fromEntries(files), 'app/a.ts': [`${part}/api/0.ts`] }

    expect(check({ app: `[imports]\n${part}/`, [part]: '[public]\napi/' }, graph)).toEqual(problems)
  })

  it('reads the same with a BOM, CRLF, comments and trailing spaces', () => {
    const untidy = '\uFEFF# Why\r\n[public] \r\na.ts  # Why \r\n\r\n[imports: b/]\r\nnode:*\r\n'

    expect(parseDepsList('app', untidy)).toEqual(
      parseDepsList('app', '[public]\na.ts\n[imports: b/]\nnode:*'),
    )
  })

  it.each([
    ['[import]\nsrc/', 'but found [import]'],
    ['src/', 'but found "src/"'],
  ])('rejects %j', (text, message) => {
    expect(() => parseDepsList('app', text)).toThrow(message)
  })
})

it('lists every form of import', () => {
  const text = [
    "import a, { b } from './a.ts'",
    "import type * as c from '../c.ts'",
    "import './effect.ts'",
    "export {\n  /** It's `d`. */\n  d,\n} from 'fs'",
    "export type * from 'yaml'",
    "import { crc } from '#crc'",
    "const lazy = await import(\n  './lazy.ts'\n)",
    "// This is read from 'a comment'.",
  ].join('\n')

  expect(listImports('app/x/y.ts', text)).toEqual([
    'app/x/a.ts',
    'app/c.ts',
    'app/x/effect.ts',
    'node:fs',
    'npm:yaml',
    'src/base/crc.browser.ts',
    'src/base/crc.ts',
    'app/x/lazy.ts',
  ])
})
