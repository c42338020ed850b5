import { runInThisContext } from 'node:vm'
import { assertSupportedNode } from './node-version.ts'

/**
 * Loads one of the package's ES modules for its CommonJS entry point. Jest replaces `require`,
 * `node:module` and `process` with versions that cannot load ES modules, so this goes through the
 * main realm's `process`. It also means that `require`, `import` and the jest environment share one
 * copy of every class, and that jest's module mocks and fake timers do not reach the brokers.
 */
export function requireNatively(absolutePath: string): unknown {
  assertSupportedNode()

  // fixture/test-failures/jest-hooks.ts finds the test file's state through this reference.
  const mainGlobal = runInThisContext('globalThis') as typeof globalThis
  if (mainGlobal !== globalThis) {
    Reflect.set(mainGlobal, Symbol.for('kafkette.sandbox'), new mainGlobal.WeakRef(globalThis))
  }

  const mainProcess = runInThisContext('process') as NodeJS.Process
  return mainProcess.getBuiltinModule('node:module').createRequire(absolutePath)(absolutePath)
}
