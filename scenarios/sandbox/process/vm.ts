// `node:vm` for a simulated process. Its scripts run in the host's context, whose globals resolve to
// those of the running process. A new context would have the real time and randomness.
import vm from 'node:vm'
import { restrictedCopyOf, type Escapes, type Members } from '../module-copy.ts'

export function createVm(runtime: Escapes): Members {
  class Script extends vm.Script {
    override runInThisContext(options?: vm.RunningScriptOptions): unknown {
      try {
        return super.runInThisContext(options)
      } catch (error) {
        // The host's context keeps the top-level `let`, `const` and `class` of an earlier process.
        if (error instanceof SyntaxError && error.message.endsWith('has already been declared'))
          runtime.escape(`a global scope of its own for a vm script (${error.message})`)
        throw error
      }
    }

    override runInContext(): never {
      return runtime.escape('vm.Script.runInContext()')
    }

    override runInNewContext(): never {
      return runtime.escape('vm.Script.runInNewContext()')
    }

    /** V8's data depends on what earlier processes have run. Node also returns no bytes if it has none. */
    override createCachedData(): Buffer<ArrayBuffer> {
      return Buffer.alloc(0)
    }
  }

  const runInThisContext = (code: string, given?: vm.RunningCodeOptions | string): unknown => {
    const options = typeof given === 'string' ? { filename: given } : given
    return new Script(code, options).runInThisContext(options)
  }

  return restrictedCopyOf(runtime, 'vm', vm, {
    pure: ['compileFunction', 'isContext'],
    simulated: { Script, runInThisContext },
  })
}
