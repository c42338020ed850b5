// Browser replacements for the Node APIs that the kafkajs sandbox needs.
// @ts-expect-error This port of `node:events` has no declarations.
import Emitter from 'events3'
import { present } from '../../../src/base/assert.ts'
import type { CompiledModule } from '../../sandbox/commonjs-package.ts'

type Callback = (error: Error | null, value: unknown) => void
type File = readonly [bind: CompiledModule['bind'], required: Readonly<Record<string, number>>]

/** The build fills in the files of kafkajs, beginning with its entry point. */
const FILES: readonly File[] = []

export const EventEmitter: unknown = Emitter

export function format(text: string, value: number): string {
  return text.replace('%d', String(value))
}

export function promisify(fn: (input: unknown, done: Callback) => void): unknown {
  return (input: unknown) =>
    new Promise((resolve, reject) => {
      fn(input, (error, value) => (error === null ? resolve(value) : reject(error)))
    })
}

export function nextTick(fn: () => void): void {
  queueMicrotask(fn)
}

export function compileKafkajs(): CompiledModule {
  const modules: readonly CompiledModule[] = FILES.map(([bind, required]) => ({
    bind,
    resolve: (path) => present(modules[required[path] ?? -1], `the module ${path} of kafkajs`),
  }))
  return present(modules[0], 'the entry point of kafkajs')
}
