import net from 'node:net'
import { restrictedCopyOf } from '../module-copy.ts'
import { bindClass, defaultAccessors } from './module-exports.ts'
import type { NetworkStack } from './network-stack.ts'
import { Server as BaseServer } from './server.ts'
import { parseAddressArguments, Socket as BaseSocket, type SocketOptions } from './socket.ts'

export interface NetModule {
  readonly Socket: new (options?: SocketOptions) => BaseSocket
  createConnection(...args: unknown[]): BaseSocket
}

export function createNet(stack: NetworkStack): NetModule {
  const { runtime } = stack
  const Socket = bindClass(runtime, BaseSocket, stack)
  const Server = bindClass(runtime, BaseServer, { stack, Socket })

  // An HTTP server inherits from Node's `net.Server`, not from this one.
  Object.defineProperty(Server, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      return Function.prototype[Symbol.hasInstance].call(this === Server ? net.Server : this, value)
    },
  })

  function connect(...args: unknown[]): BaseSocket {
    const { options, callback } = parseAddressArguments<SocketOptions>(args)
    const socket = new Socket(options)
    if (options.timeout) socket.setTimeout(options.timeout)
    return socket.connect(options, callback)
  }

  return restrictedCopyOf(runtime, 'net', net, {
    need: 'a real socket',
    pure: ['isIP', 'isIPv4', 'isIPv6', 'BlockList', 'SocketAddress'],
    simulated: {
      Socket,
      Stream: Socket,
      Server,
      connect,
      createConnection: connect,
      createServer: (...args: unknown[]) => new Server(...args),
      ...defaultAccessors('AutoSelectFamily', net.getDefaultAutoSelectFamily()),
      ...defaultAccessors(
        'AutoSelectFamilyAttemptTimeout',
        net.getDefaultAutoSelectFamilyAttemptTimeout(),
      ),
    },
  })
}
