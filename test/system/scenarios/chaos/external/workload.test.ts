import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Workload } from '../../../../../scenarios/chaos/external/external-types.ts'
import type { HookContext } from '../../../../../scenarios/chaos/external/hook-command.ts'
import { openWorkload } from '../../../../../scenarios/chaos/external/workload.ts'
import { messageOf } from '../../../../../src/base/errors.ts'
import { findFreePort } from '../../../../../src/real/free-port.ts'
import { eventually } from '../../../../support/eventually.ts'
import { hookContext, isWindows, PidFile } from './hook-context.ts'

function open(given: Workload, ports = [81, 82], changes: Partial<HookContext> = {}) {
  const accepted: string[] = []
  const errors: string[] = []
  const workload = openWorkload(given, hookContext(changes), {
    ports: () => ports,
    onAccepted: (id, assignedId) => void accepted.push(`${id}=${assignedId}`),
    onError: (error) => void errors.push(messageOf(error)),
  })
  onTestFinished(() => workload.close())
  const offer = async (...ids: string[]) => {
    for (const id of ids) workload.offer(id)
    await workload.finish()
    return workload.lastProblem
  }
  const expectError = (message: string) =>
    eventually(() => expect(errors).toEqual([expect.stringContaining(message)]))
  return { workload, accepted, errors, offer, expectError }
}

async function serve(listener: RequestListener): Promise<number> {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

describe('a function workload', () => {
  it('takes turns among the ports, and reports accepted and assigned IDs', async () => {
    const { offer, accepted } = open(({ id, port }) => {
      if (id === '5') throw new Error('down')
      return id === '1' || (id !== '4' && `port ${port}`)
    })
    expect(await offer('1', '2', '3', '4')).toBe('the workload function returned false')
    expect(await offer('5')).toBe('down')
    expect(accepted).toEqual(['1=1', '2=port 82', '3=port 81'])
  })

  it.each([
    [undefined, 'expected true, false or the assigned ID as a string, found nothing'],
    [200, 'found 200'],
    ['', 'the ID is empty'],
  ])('fails once for the result %j', async (result, message) => {
    const { workload, expectError } = open(() => result as string)
    for (const id of ['1', '2']) workload.offer(id)
    await expectError(message)
  })

  it('is busy with 32 calls, and does not wait for them forever', async () => {
    const { workload } = open(() => new Promise(() => undefined), [1], { timeoutMs: 5 })
    for (let id = 0; !workload.isBusy; id++) workload.offer(String(id))
    await expect(workload.finish()).rejects.toThrow('within 5 ms; calls in progress: 32')
  })
})

describe('an HTTP workload', () => {
  const url = 'http://127.0.0.1:{port}/{id}'

  it.each([
    [{}, 'POST /7 application/json {"id":7}'],
    [{ method: 'get' }, 'GET /7 undefined '],
    [
      { method: 'DELETE', headers: { 'Content-Type': 'a/{id}' }, body: 'é{id}' },
      'DELETE /7 a/7 é7',
    ],
  ])('sends %j', async (options, expected) => {
    const seen: string[] = []
    const port = await serve((request, response) => {
      void text(request).then((body) => {
        seen.push(`${request.method} ${request.url} ${request.headers['content-type']} ${body}`)
        response.end()
      })
    })
    const { offer, accepted } = open({ url, ...options }, [port])
    await offer('7')
    expect([seen, accepted]).toEqual([[expected], ['7=7']])
  })

  it('accepts only 2xx, whatever happens to the body, and says why not', async () => {
    const port = await serve((request, response) => {
      response.writeHead(Number(request.url?.slice(1)), { location: '/200' })
      if (request.url === '/201') response.write(Buffer.alloc(2 ** 21))
      else if (request.url === '/202') response.write('{', () => response.destroy())
      else response.end()
    })
    const { offer, accepted } = open({ url }, [port])
    const problems = []
    for (const id of ['201', '202', '307', '503']) problems.push(await offer(id))
    expect(problems).toEqual([null, null, '307', '503'])
    expect(accepted).toEqual(['201=201', '202=202'])
    expect(await open({ url }, [await findFreePort()]).offer('1')).toBe('ECONNREFUSED')
  })

  it('closes the connections of unfinished requests', async () => {
    const { promise: closed, resolve } = Promise.withResolvers<void>()
    const port = await serve((_, response) => {
      response.on('close', resolve)
      void workload.close()
    })
    const { workload, errors } = open({ url }, [port])
    workload.offer('1')
    await closed
    expect(errors).toEqual([])
  })

  it('rejects other schemes', () => {
    expect(() => open({ url: 'localhost:{port}/orders' })).toThrow('expected an http or https URL')
  })
})

describe.skipIf(isWindows)('a command workload', () => {
  it('gets the ports, and reports each accepted ID once', async () => {
    const command = String.raw`read a; read b; read c; echo "$c: 503" >&2; cat
      printf '%s\n%s\n%s\t%s' $a $a $b "$PORT of $PORTS"`
    const { offer, accepted, errors } = open({ command })
    expect(await offer('1', '2', '3')).toBe('3: 503')
    expect([accepted, errors]).toEqual([['1=1', '2=81 of 81,82'], []])
  })

  it.each([
    ['echo starting; wait', 'line 1: expected an ID that was offered, but found "starting"'],
    [String.raw`printf '1\ta\tb\n'; wait`, 'line 1: the ID "a\\tb" contains a control character'],
    ['yes 1', 'line 1000001: the total exceeds the limit'],
    ['exit 0', 'the workload command exited before the end of its input'],
    ['echo broken >&2; exit 4', 'the workload command exited with code 4: broken'],
  ])('fails for %s', async (line, message) => {
    const pid = new PidFile()
    const command = `sleep 600 >/dev/null 2>&1 & echo $! > "${pid.path}"; ${line}`
    const { workload, expectError } = open({ command })
    workload.offer('1')
    await expectError(message)
    await pid.expectEnded()
  })

  it('rejects in finish for an exit code or a timeout', async () => {
    await expect(open({ command: 'cat; exit 5' }).offer('1')).rejects.toThrow('with code 5')
    const { offer } = open({ command: 'sleep 600' }, [1], { timeoutMs: 20 })
    await expect(offer('1')).rejects.toThrow('the workload command did not exit within 20 ms')
  })

  it('is busy while the command does not read, and kills it on abort', async () => {
    const pid = new PidFile()
    const run = new AbortController()
    const command = `echo $$ > "${pid.path}"; exec sleep 600`
    const { workload, errors } = open({ command }, [1], { signal: run.signal })
    await pid.read()
    for (let id = 0; !workload.isBusy; id++) workload.offer(String(id))
    run.abort()
    await pid.expectEnded()
    await workload.close()
    expect(errors).toEqual([])
  })
})
