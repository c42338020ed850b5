import type { Socket } from 'node:net'

/**
 * Destroys a socket, with a TCP reset where possible. A reset fails with EINVAL while the socket is
 * shutting down, and Node then leaks the descriptor, which keeps the process alive. Such sockets
 * are destroyed without a reset, as are TLS sockets and those still connecting.
 */
export function resetSocket(socket: Socket): void {
  const isEnding = socket.writableEnded && !socket.writableFinished
  if (isEnding || socket.connecting || 'encrypted' in socket) socket.destroy()
  else socket.resetAndDestroy()
}
