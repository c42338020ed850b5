import { createServer } from 'node:net'
import { describe, expect, it } from 'vitest'
import { LaunchedProcess, type LaunchOptions } from '../../../../launch/process/launched-process.ts'

const MODULE = new URL('../../../../launch/process/launched-process.ts', import.meta.url).href
const TIMEOUT_MS = 30_000
const IDLE = 'setInterval(() => {}, 1000)'

const node = (script: string, options?: LaunchOptions): LaunchedProcess =>
  new LaunchedProcess([process.execPath, '--input-type=module', '-e', script], options)

describe('LaunchedProcess', () => {
  it('returns the exit code and the end of each stream', async () => {
    const script = 'console.log("abcdef"); console.error("x"); process.exitCode = 3'
    const result = await node(script, { maxOutputChars: 4 }).exited
    expect(result).toEqual({ code: 3, signal: null, stdout: 'def\n', stderr: 'x\n' })
  })

  it('reports a program that cannot be started', async () => {
    await expect(new LaunchedProcess(['/nonexistent']).succeeded()).rejects.toThrow('ENOENT')
  })

  it('finds output printed just before exit, and otherwise rejects with the output', async () => {
    const child = node('console.log("port 7")', { name: 'server' })
    expect((await child.waitForOutput(/port (\d)/, 'stdout', TIMEOUT_MS))[1]).toBe('7')
    await expect(child.waitForOutput(/ready/, 'stdout', TIMEOUT_MS)).rejects.toThrow(
      'server exited with code 0 before it could print /ready/ on stdout: port 7',
    )
  })

  it('stops waiting after the timeout', async () => {
    await using child = node(IDLE)
    await expect(child.waitForOutput(/ready/, 'stdout', 10)).rejects.toThrow('did not print')
  })

  it('kills a process that ignores SIGTERM', async () => {
    await using child = node(`process.on('SIGTERM', () => {}); console.log('ready'); ${IDLE}`)
    await child.waitForOutput(/ready/, 'stdout', TIMEOUT_MS)
    await child.stop('SIGTERM', 10)
    expect((await child.exited).signal).toBe('SIGKILL')
  })

  it.each(['exit', 'SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
    'leaves no orphan after %s',
    async (cause) => {
      // The grandchild's socket closes when it dies, even if nothing reaps it.
      const connected = Promise.withResolvers<undefined>()
      const closed = Promise.withResolvers<undefined>()
      await using server = createServer((socket) => {
        socket.on('error', () => undefined).on('close', () => closed.resolve(undefined))
        connected.resolve(undefined)
      })
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
      const { port } = server.address() as { port: number }
      await using parent = node(`
      import { LaunchedProcess } from '${MODULE}'
      const script = 'require("node:net").connect(${port}, "127.0.0.1")'
      new LaunchedProcess([process.execPath, '-e', script], { detached: true, guarded: ${cause === 'SIGKILL'} })
      process.stdin.on('end', () => process.exit()).resume()`)
      await connected.promise
      if (cause === 'exit') parent.child.stdin.end()
      else parent.kill(cause)
      expect((await parent.exited).signal).toBe(cause === 'exit' ? null : cause)
      await closed.promise
    },
  )
})
