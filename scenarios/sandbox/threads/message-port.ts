// Message ports, whose messages arrive in events of the simulation.
import { EventEmitter } from 'node:events'
import { present } from '../../../src/base/assert.ts'
import type { ProcessContext } from '../process/context.ts'
import type { Handle } from '../runtime.ts'

type Transfer = readonly object[] | { readonly transfer?: readonly object[] }
type Listener = (event: { data: unknown }) => void

/** A cloned value. Its ports work once a thread has opened it. */
export interface Envelope {
  open(context: ProcessContext): unknown
}

/** The state of a port is separate from its object, because a transfer replaces that object. */
const endpoints = new WeakMap<object, PortEndpoint>()

export class PortEndpoint {
  peer: PortEndpoint = this
  readonly #inbox: Envelope[] = []
  #owner: { context: ProcessContext; port: MessagePort; handle: Handle } | undefined
  #hasRef = true
  #isClosed = false

  static pair(): readonly [PortEndpoint, PortEndpoint] {
    const left = new PortEndpoint()
    const right = new PortEndpoint()
    left.peer = right
    right.peer = left
    return [left, right]
  }

  attach(context: ProcessContext, port = new MessagePort()): MessagePort {
    this.#owner = { context, port, handle: context.openHandle() }
    endpoints.set(port, this)
    this.setRef(true)
    context.onExit(() => {
      if (this.#owner?.port === port) this.close()
    })

    const update = (): void => context.loop.nextTick(() => this.#update())
    return port.on('newListener', update).on('removeListener', update)
  }

  detach(): void {
    this.#owner?.port.removeAllListeners()
    this.#owner?.handle.unref()
    this.#owner = undefined
  }

  post(envelope: Envelope): void {
    if (this.#isClosed) return
    this.peer.#inbox.push(envelope)
    this.peer.#update()
  }

  take(): { message: unknown } | undefined {
    const envelope = this.#inbox.shift()
    return envelope && { message: envelope.open(present(this.#owner, 'an open port').context) }
  }

  setRef(hasRef: boolean): void {
    this.#hasRef = hasRef
    this.#update()
  }

  /** The messages that are under way still arrive. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.peer.close()

    const owner = this.#owner
    owner?.context.loop.after(0, 'sandbox.message', () => {
      this.#update()
      owner.port.emit('close')
    })
  }

  /** As in Node, messages wait for a listener, and a listener keeps the thread running. */
  #update(): void {
    const owner = this.#owner
    if (owner === undefined) return

    const isListening = (): boolean => owner.port.listenerCount('message') > 0
    if (isListening() && this.#hasRef && !this.#isClosed) owner.handle.ref()
    else owner.handle.unref()
    if (this.#inbox.length === 0 || !isListening()) return

    owner.context.loop.after(0, 'sandbox.message', () => {
      const next = isListening() ? this.take() : undefined
      if (next === undefined) return
      this.#update()
      owner.port.emit('message', next.message)
    })
  }
}

export class MessagePort extends EventEmitter {
  set onmessage(listener: Listener | null) {
    this.removeAllListeners('message')
    if (listener !== null) this.addEventListener('message', listener)
  }

  addEventListener(type: string, listener: Listener): void {
    const wrapper = (data: unknown): void => listener.call(this, { data })
    // `off` also finds a wrapper by this property.
    this.on(type, Object.assign(wrapper, { listener }))
  }

  removeEventListener(type: string, listener: Listener): void {
    this.off(type, listener)
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    endpointOf(this).post(seal(value, transfer))
  }

  /** A listener starts the port. */
  start(): void {}

  close(): void {
    endpointOf(this).close()
  }

  ref(): void {
    endpointOf(this).setRef(true)
  }

  unref(): void {
    endpointOf(this).setRef(false)
  }
}

export function endpointOf(port: object): PortEndpoint {
  return present(endpoints.get(port), 'a message port')
}

/** Cloning turns each transferred port into a plain object, which `open` makes a port again. */
export function seal(value: unknown, given: Transfer = []): Envelope {
  const list = Symbol.iterator in given ? given : (given.transfer ?? [])
  const ports = list.filter((each) => endpoints.has(each))
  const moved = ports.map(endpointOf)
  for (const endpoint of moved) endpoint.detach()

  const transfer = list.filter((each) => !endpoints.has(each)) as ArrayBuffer[]
  const clone = structuredClone({ value, ports }, { transfer })

  return {
    open(context) {
      for (const [index, port] of clone.ports.entries()) {
        moved[index]?.attach(context, Object.setPrototypeOf(port, MessagePort.prototype) as never)
      }
      return clone.value
    },
  }
}
