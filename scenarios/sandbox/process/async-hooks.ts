import real, { type AsyncHook, type HookCallbacks } from 'node:async_hooks'
import { copyOf, type Members } from '../module-copy.ts'
import { currentProcess, type ProcessContext } from './context.ts'

export function createAsyncHooks(context: ProcessContext): Members {
  // Before Node 24, a storage slows down every promise and is never freed until it is disabled.
  class AsyncLocalStorage extends real.AsyncLocalStorage<unknown> {
    constructor(...args: []) {
      super(...args)
      context.onExit(() => this.disable())
    }
  }

  return copyOf(real, { AsyncLocalStorage, createHook: createHook.bind(null, context) })
}

/** The hook sees only its own process. It gets no `destroy`, which depends on the garbage collector. */
function createHook(context: ProcessContext, callbacks: HookCallbacks): AsyncHook {
  const ids = new Set<number>()
  const forward = (name: 'before' | 'after' | 'promiseResolve') => (id: number) => {
    if (ids.has(id)) context.loop.guard(() => callbacks[name]?.(id))
  }

  const hook = real.createHook({
    init(id, ...details) {
      if (currentProcess() !== context) return
      ids.add(id)
      context.loop.guard(() => callbacks.init?.(id, ...details))
    },
    before: forward('before'),
    after: forward('after'),
    promiseResolve: forward('promiseResolve'),
  })
  context.onExit(() => hook.disable())
  return hook
}
