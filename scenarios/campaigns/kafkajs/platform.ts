// The Node APIs that the kafkajs sandbox needs.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { compileFunction } from 'node:vm'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { bindSource, SANDBOX_GLOBALS, type CompiledModule } from '../../sandbox/commonjs-package.ts'

export { EventEmitter } from 'node:events'
export { format, promisify } from 'node:util'

export function nextTick(fn: () => void): void {
  process.nextTick(fn)
}

/** Each file is compiled when it is first required. Throws when kafkajs is not installed. */
export function compileKafkajs(): CompiledModule {
  const modules = new Map<string, CompiledModule>()
  const compile = (file: string): CompiledModule =>
    getOrInsert(modules, file, () => {
      const source = bindSource(file, readFileSync(file, 'utf8'))
      const bind = compileFunction(source, [...SANDBOX_GLOBALS], { filename: file })
      const { resolve } = createRequire(file)
      return { bind: bind as CompiledModule['bind'], resolve: (path) => compile(resolve(path)) }
    })
  return compile(createRequire(import.meta.url).resolve('kafkajs'))
}
