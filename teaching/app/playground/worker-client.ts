import type { PlaygroundApi, WorkerCall, WorkerReply } from '../../model/playground.ts'
import { messageOf } from '../../../dashboard/app/index.ts'

interface PendingCall {
  readonly resolve: (result: never) => void
  readonly reject: (error: Error) => void
}

/**
 * Starts a worker and returns its API. If the worker cannot start or fails, `onFailure` is called
 * once, and every call is rejected with the same message.
 */
export function connectWorker(
  startWorker: () => Worker,
  onFailure: (message: string) => void,
): PlaygroundApi {
  const pending = new Map<number, PendingCall>()
  let worker: Worker | null = null
  let failure: Error | null = null
  let nextId = 1
  const fail = (what: string, reason: string | undefined): void => {
    if (failure !== null) return
    const cause = reason === undefined || reason === '' ? '' : ` (${reason})`
    failure = new Error(`The Web Worker that runs the cluster ${what}${cause}.`)
    worker?.terminate()
    onFailure(failure.message)
    for (const { reject } of pending.values()) reject(failure)
    pending.clear()
  }
  try {
    worker = startWorker()
    let hasReplied = false
    worker.onmessage = ({ data }: MessageEvent<WorkerReply>) => {
      hasReplied = true
      const call = pending.get(data.id)
      pending.delete(data.id)
      if ('error' in data) call?.reject(new Error(data.error))
      else call?.resolve(data.result as never)
    }
    // The event has no message if the browser has blocked the script.
    worker.onerror = (event: Partial<ErrorEvent>) => {
      event.preventDefault?.()
      fail(hasReplied ? 'has failed' : 'could not start', event.message)
    }
    worker.onmessageerror = () => fail('has failed', 'its response could not be read')
  } catch (error) {
    fail('could not start', messageOf(error))
  }
  const method =
    <Method extends keyof PlaygroundApi>(name: Method) =>
    (...args: Parameters<PlaygroundApi[Method]>): Promise<never> =>
      new Promise((resolve, reject) => {
        if (failure !== null) throw failure
        const call: WorkerCall<Method> = { id: nextId++, method: name, args }
        worker?.postMessage(call)
        pending.set(call.id, { resolve, reject })
      })
  return {
    catalogue: method('catalogue'),
    start: method('start'),
    open: method('open'),
    advance: method('advance'),
    step: method('step'),
    back: method('back'),
    seek: method('seek'),
    act: method('act'),
    inspect: method('inspect'),
    traceHash: method('traceHash'),
  }
}
