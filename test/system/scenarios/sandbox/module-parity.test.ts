import { symlinkSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { ModuleProject, runProgram } from '../../../support/sandbox/module-project.ts'

/** The second run uses the caches, and must not see the state of the first. */
async function expectSameAsNode(project: ModuleProject, args = 'main.mjs'): Promise<void> {
  const expected = project.runInNode(args)
  const program = project.program(`node ${args}`)
  expect(await runProgram(program)).toEqual(expected)
  expect(await runProgram(program)).toEqual(expected)
}

const CASES: Record<string, Record<string, string>> = {
  'live bindings and shadowed names': {
    'lib.mjs': `export let n = 0
      export function add() { n++; return this }
      export class Box { static Inner = class {} }
      export const { a, b: [c = 3, ...d] } = { a: 1, b: [] }, tag = (s) => s[0]`,
    'main.mjs': `console.log(n, this, typeof require)
      import { n, add, Box, a, c, d, tag } from './lib.mjs'
      import * as lib from './lib.mjs'
      ;[1].forEach(add)
      add()
      console.log(n, lib.n, add?.(), { n, [n]: n, a: 0 }, new Box, new Box.Inner(), tag\`x\`, c, d)
      function hoisted(x = n) { if (x) { var n = 'var' } return [x, n] }
      console.log(hoisted(), (({ n = a }) => n)({}), (function n() { return typeof n })())
      n: for (const n of [7]) { console.log(n); continue n }
      try { throw 8 } catch (n) { console.log(n) }
      switch (n) { case 3: let n = 9; console.log(n) }
      { console.log(n()); function n() { return 'block' } }
      class Sub extends Box { n = n; a() { return a } static { var c = 5; console.log(c) } }
      let other; ({ other = n } = {})
      console.log(new Sub().n, new Sub().a(), other, (class n { static x = typeof n }).x)`,
  },
  'default exports and re-exports': {
    'a.mjs': 'export default async function /* ( */ * () {}\n(1)\nexport const x = 1, both = 1',
    'b.mjs': 'export default class {}\n[1]\nexport const both = 2',
    'c.mjs': 'export\ndefault\n(() => {})',
    'd.mjs': 'import{x}from"./a.mjs";export default x;export{x as"a b",x}',
    'all.mjs': `export * from './a.mjs'; export * from './b.mjs'; export * from './d.mjs'
      export * from './all.mjs'; export * as d from './d.mjs'; export { default as c } from './c.mjs'`,
    'main.mjs': `import a from './a.mjs'; import b from './b.mjs'; import * as all from './all.mjs'
      console.log(a.name, b.name, all.c.name, Object.keys(all), { ...all.d }, all[Symbol.toStringTag])`,
  },
  cycles: {
    'b.mjs': `import f, { late } from './main.mjs'
      try { console.log(f()); late } catch (error) { console.log(error.message) }
      export const read = () => late`,
    'main.mjs': `import { read } from './b.mjs'
      export default function () { return 'hoisted' }
      export const late = 1
      console.log(read())`,
  },
  'top-level await': {
    'a.mjs': `import './b.mjs'; console.log('a starts'); await new Promise(setImmediate); console.log('a')`,
    'b.mjs': `import './a.mjs'; console.log('b')`,
    'c.mjs': `import './b.mjs'; for await (const x of ['c']) console.log(x)`,
    'd.mjs': `console.log('d')`,
    'main.mjs': `import './a.mjs'; import './c.mjs'; import './d.mjs'; console.log('main')`,
  },
  'import() and its errors': {
    'fails.mjs': `console.log('runs once'); throw new RangeError()`,
    'rejects.mjs': 'await 0; throw new RangeError()',
    'missing.mjs': `import { hidden } from './lib.cjs'`,
    'once.mjs': 'console.log(import.meta.url, import.meta.main)',
    'lib.cjs': `Object.assign(exports, { hidden: 1 })
      exports.load = new Function('name', 'return import(name)')
      exports.direct = () => import('./once.mjs')`,
    'data.json': '\uFEFF{"__proto__": 1, "n": 0}',
    'main.mjs': `import data from './data.json' with { type: 'json' }
      import { load, direct } from './lib.cjs'
      console.log(data.n++, Object.keys(data), await load('./once.mjs') === await direct())
      const files = ['fails.mjs', 'fails.mjs', 'rejects.mjs', 'rejects.mjs', 'missing.mjs', 'once', '', 'data.json', 'once.mjs?2']
      for (const name of [...files.map((file) => './' + file), 'absent', 'node:absent']) {
        await import(name).catch((error) => console.log(name, error.code ?? error.name))
      }
      const { dirname, filename, main, resolve } = import.meta
      console.log(dirname, filename, main, resolve('./absent.js'), resolve('fs'))`,
  },
  'CommonJS and ES modules together': {
    'lib.cjs': 'exports.n = 0; exports.add = () => exports.n++; exports.default = 5',
    'again.cjs': `module.exports = require('./lib.cjs')`,
    'detected.js': '\uFEFFconst module = 1\r\nexport default module\r\n// end',
    'custom.mjs': `const x = 7; export { x as 'module.exports' }`,
    'waits.mjs': 'await 0',
    'typed.ts': 'export const typed: number = 1',
    'main.mjs': `#!/usr/bin/env node
      import lib, { n, add } from './again.cjs'
      import { createRequire } from 'module'
      const require = createRequire(import.meta.url)
      add()
      console.log(n, lib.n, lib.default, require('./lib.cjs') === lib, require.main)
      console.log({ ...require('./detected') }, require('./custom.mjs'), require('./typed.ts').typed)
      try { require('./waits.mjs') } catch (error) { console.log(error.code) }`,
  },
}

describe('the module loader agrees with Node', () => {
  it.each(Object.entries(CASES))('on %s', async (_, files) => {
    await expectSameAsNode(new ModuleProject(files))
  })

  it('on require and its properties', async () => {
    const project = new ModuleProject({
      'lib/index.js': `console.log(require('../main').early, module.parent.id, require.main === module)`,
      'fails.js': `console.log('runs again'); throw new Error()`,
      'main.js': `#!/usr/bin/env node
        'use strict'
        exports.early = this === exports
        require('./lib'); require('./lib/')
        delete require.cache[require.resolve('./lib')]
        require('./lib')
        for (const name of ['./fails', './fails', 'absent']) {
          try { require(name) } catch (error) { console.log(error.code) }
        }
        console.log(require.main === module, __filename, require.resolve('fs'), (function () { return this })())
        return`,
    })
    await expectSameAsNode(project, 'main')
  })

  it('on patches of the steps of require', async () => {
    const project = new ModuleProject({
      'lib/real.js': `module.exports = require('path').basename(__filename)`,
      'hooks.js': `const Module = require('module')
        const { _load, _resolveFilename, prototype: { require: original } } = Module
        Module._resolveFilename = (name, ...rest) => _resolveFilename(name.replace('@', './lib/'), ...rest)
        Module._load = (name, ...rest) => (name === 'virtual' ? 'loaded' : _load(name, ...rest))
        Module.prototype.require = function (name) {
          console.log(name, this.filename)
          return [original.call(this, name)].flat()[0]
        }`,
      'main.js': `console.log(require('@real'), require.resolve('@real'), module.require('virtual'))`,
    })
    await expectSameAsNode(project, '-r ./hooks.js main.js')
  })

  it('on exports, imports, conditions, symlinks and preloads', async () => {
    const exports = { '.': { custom: { import: './i.js', require: './r.js' }, default: './d.js' } }
    const log = 'console.log(__filename)'
    const project = new ModuleProject({
      'package.json': JSON.stringify({ imports: { '#own/*': './own/*.js' } }),
      'linked/package.json': JSON.stringify({ exports }),
      'linked/i.js': log,
      'linked/r.js': log,
      'linked/d.js': log,
      'own/a.js': log,
      'node_modules/plain/b.js': log,
      'main.mjs': `import '#own/a'; await import('pkg/d.js').catch((error) => console.log(error.code))`,
    })
    symlinkSync(project.path('linked'), project.path('node_modules/pkg'), 'junction')
    await expectSameAsNode(project, '-C custom --import pkg -r pkg -r plain/b main.mjs')
  })
})
