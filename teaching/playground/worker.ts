// The entry point of the playground's Web Worker.
import './page/globals.browser.ts'
import type { WorkerCall, WorkerReply } from '../model/playground.ts'
import { messageOf } from '../../src/base/errors.ts'
import { loadPackedLessons } from './page/packed-lessons.ts'
import { Playground } from './playground.ts'

interface WorkerScope {
  onmessage: (event: { readonly data: WorkerCall }) => void
  postMessage(reply: WorkerReply): void
}

const scope = globalThis as unknown as WorkerScope
const loading = loadPackedLessons(scope).then((lessons) => new Playground({ lessons }))
// Each call reports a failure to load.
let previous: Promise<unknown> = loading.catch(() => undefined)

scope.onmessage = ({ data }) => {
  previous = previous.then(() => respond(data))
}

async function respond({ id, method, args }: WorkerCall): Promise<void> {
  try {
    const playground = await loading
    const result: unknown = await Reflect.apply(playground[method], playground, args)
    scope.postMessage({ id, result })
  } catch (error) {
    scope.postMessage({ id, error: messageOf(error) })
  }
}
