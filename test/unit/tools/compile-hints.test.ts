import { runInNewContext, Script } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { Chunk } from '../../../tools/build/chunk.ts'
import { addCompileHints } from '../../../tools/build/compile-hints.ts'

function withCompileHints(code: string, called: ReadonlySet<number>): string {
  const chunk = new Chunk('a.js', code)
  addCompileHints(chunk, called)
  return chunk.text.toString()
}

/** Treats every function as called. */
function hinted(code: string): string {
  return withCompileHints(code, new Set(Array(code.length + 1).keys()))
}

function compiledBytes(code: string): number {
  return new Script(code).createCachedData().length
}

describe('compile hints', () => {
  it('make V8 compile a called function with its script, and no other', () => {
    const body = `{ return ${Array.from({ length: 200 }, (_, at) => `a.p${at}`).join('+')} }`
    const code = `(function () { function f(a) ${body}\nconst g = (a) => ${body}; return [f, g] })`
    const onlyF = withCompileHints(code, new Set([code.indexOf('\n')]))
    expect(withCompileHints(code, new Set())).toBe(code)
    expect(compiledBytes(onlyF)).toBeGreaterThan(compiledBytes(code) + 1000)
    expect(compiledBytes(hinted(code))).toBeGreaterThan(compiledBytes(onlyF) + 1000)
  })

  it('keep hoisting, methods and the names in stack traces', () => {
    const code = `(function () {
      const early = outer
      const arrow = () => new Error().stack
      const object = { method() { return arrow() }, get getter() { return this.method() }, early }
      class Owner { field = () => object.getter; #own() { return this.field() } run() { return #own in this && this.#own() } }
      function outer() { return inner(); function inner() { return new Owner().run() } }
      return object.early().match(/(?<=at )[\\w.#]+/g).slice(0, 8).join()
    })()`
    expect(runInNewContext(code)).toMatch(/^arrow,.*method,.*field,.*#own,Owner.run,inner,.*outer$/)
    expect(runInNewContext(hinted(code))).toBe(runInNewContext(code))
  })
})
