// Records the calls that start a process or open a socket in this thread. They still go through,
// because the code under test could catch an error, or retry forever.
import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'

let violation: Error | undefined

// Every asynchronous function of node:child_process calls this method.
watch(childProcess.ChildProcess.prototype, 'spawn', 'start a process')
watch(childProcess, 'spawnSync', 'start a process')
watch(childProcess, 'execSync', 'start a process')
watch(childProcess, 'execFileSync', 'start a process')
// TLS, HTTP and fetch use these too.
watch(net.Socket.prototype, 'connect', 'open a socket')
watch(net.Server.prototype, 'listen', 'open a socket')
watch(dgram.Socket.prototype, 'bind', 'open a socket')
syncBuiltinESMExports()

/** Throws for the first call since the previous check, with the stack of that call. */
export function assertNoSystemCalls(): void {
  const error = violation
  violation = undefined
  if (error !== undefined) throw error
}

function watch(owner: object, method: string, action: string): void {
  const original = Reflect.get(owner, method) as (...args: unknown[]) => unknown

  function watched(this: unknown, ...args: unknown[]): unknown {
    if (violation === undefined) {
      violation = new Error(
        `A unit test must not ${action}, but this one called ${method}(). ` +
          'Use the simulated ports, or move the test to test/system.',
      )
      Error.captureStackTrace(violation, watched)
    }
    return original.apply(this, args)
  }

  // Without the mark, src/real/direct-socket.ts would bypass this function as it does a mock.
  Reflect.set(owner, method, Object.assign(watched, { [Symbol.for('kafkette.wrapped')]: original }))
}
