// `node:diagnostics_channel` with a registry for each process. Node's own registry would show one
// instance the messages of another, and would keep the subscribers of ended processes alive.
import type { AsyncLocalStorage } from 'node:async_hooks'
import real from 'node:diagnostics_channel'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { restrictedCopyOf, type Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'

type Name = string | symbol
type Subscriber = (message: unknown, name: Name) => void
type Store = AsyncLocalStorage<unknown>

const TRACE_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error']

export function createDiagnosticsChannel(context: ProcessContext): Members {
  const channels = new Map<Name, real.Channel>()
  const channel = (name: Name): real.Channel =>
    getOrInsert(channels, name, () => createChannel(context, name))
  const traceChannels = (name: string): object =>
    Object.fromEntries(TRACE_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]))

  return restrictedCopyOf(context, 'diagnostics_channel', real, {
    pure: ['Channel'],
    simulated: {
      channel,
      hasSubscribers: (name: Name) => channel(name).hasSubscribers,
      subscribe: (name: Name, subscriber: Subscriber) => channel(name).subscribe(subscriber),
      unsubscribe: (name: Name, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
      tracingChannel: (source: string | object) =>
        real.tracingChannel((typeof source === 'string' ? traceChannels(source) : source) as never),
    },
  })
}

function createChannel({ loop }: ProcessContext, name: Name): real.Channel {
  const subscribers: Subscriber[] = []
  const stores = new Map<Store, (message: unknown) => unknown>()
  const publish = (message: unknown): void => {
    for (const subscriber of [...subscribers]) loop.guard(() => subscriber(message, name))
  }

  return {
    // Node's `tracingChannel` accepts only objects with exactly this prototype.
    __proto__: real.Channel.prototype,
    name,
    publish,
    get hasSubscribers() {
      return subscribers.length + stores.size > 0
    },
    subscribe: (subscriber: Subscriber) => void subscribers.push(subscriber),
    unsubscribe: (subscriber: Subscriber) => {
      const index = subscribers.indexOf(subscriber)
      if (index !== -1) subscribers.splice(index, 1)
      return index !== -1
    },
    bindStore: (store: Store, transform = (message: unknown) => message) =>
      void stores.set(store, transform),
    unbindStore: (store: Store) => stores.delete(store),
    runStores: (message: unknown, fn: () => unknown, self: unknown, ...args: unknown[]) => {
      let run = (): unknown => {
        publish(message)
        return Reflect.apply(fn, self, args)
      }
      for (const [store, transform] of stores) {
        const inner = run
        run = () => store.run(transform(message), inner)
      }
      return run()
    },
  } as unknown as real.Channel
}
