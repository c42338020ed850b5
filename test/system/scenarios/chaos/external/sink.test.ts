import { once } from 'node:events'
import { connect } from 'node:net'
import { describe, expect, it } from 'vitest'
import type { Sink } from '../../../../../scenarios/chaos/external/external-types.ts'
import {
  LineParser,
  OutputLimits,
  type SinkRow,
} from '../../../../../scenarios/chaos/external/hook-output.ts'
import { eventually } from '../../../../support/eventually.ts'
import { isWindows, openTestSink, PidFile } from './hook-context.ts'

const ROWS = [
  { id: '1', value: null },
  { id: 'é', value: 'a\tb' },
]

async function read(sink: unknown, timeoutMs = 30_000) {
  return await (await openTestSink(sink as Sink, { timeoutMs })).read()
}

describe('the line format', () => {
  it.each(['1\né\ta\tb\n', '1\né\ta\tb', '\uFEFF1\r\né\ta\tb\r\n', '\n 1 \t \n\t\né \ta\tb  \n\n'])(
    'reads %j one byte at a time',
    (text) => {
      const rows: SinkRow[] = []
      const parser = new LineParser(new OutputLimits('sink', 'line'), (row) => void rows.push(row))
      for (const byte of Buffer.from(text).toString('latin1')) parser.push(byte)
      parser.end()
      expect(rows).toEqual(ROWS)
    },
  )
})

describe.skipIf(isWindows)('a command sink', () => {
  it('lists IDs and values', async () => {
    expect(await read({ command: ['printf', '1\né\ta\tb'] })).toEqual(ROWS)
  })

  it.each([
    [String.raw`printf '1\n\377\n'`, 'line 2: expected UTF-8'],
    [String.raw`printf '\n\033[1m7\n'`, /line 2: the ID .* contains a control character/],
    [String.raw`printf '1\ta\r2\tb\n'`, 'line 1: expected LF or CRLF, but found CR alone'],
    [String.raw`printf '\tvalue\n'`, 'line 1: the ID is empty'],
    [String.raw`printf '%01025d\n' 1`, /line 1: the ID .* exceeds the limit of 1 KiB/],
    ['echo 1; cat /dev/zero', 'line 2: the line exceeds the limit of 1 MiB'],
    [
      String.raw`yes "$(printf '1\t%065533d' 0)"`,
      'line 1025: the total exceeds the limit of 64 MiB',
    ],
    ['yes ""', 'line 1000001: the total exceeds the limit of 1,000,000 lines'],
  ])('is killed at once for %s', async (line, message) => {
    const pid = new PidFile()
    const reading = read({ command: `sleep 600 & echo $! > "${pid.path}"; ${line}; wait` })
    await expect(reading).rejects.toThrow(message)
    await expect(reading).rejects.toThrow(/^the sink command, line/)
    await expect(reading).rejects.toMatchObject({ code: 'APPLICATION' })
    await pid.expectEnded()
  })

  it('reports an exit code with the standard error, and a timeout', async () => {
    await expect(read({ command: 'echo 1; echo denied >&2; exit 2' })).rejects.toThrow(
      'the sink command exited with code 2: denied',
    )
    await expect(read({ command: 'sleep 600' }, 20)).rejects.toThrow('did not exit within 20 ms')
  })

  it('rejects output that a background process keeps open', async () => {
    const pid = new PidFile()
    const reading = read({ command: `sleep 600 & echo $! > "${pid.path}"` })
    await expect(reading).rejects.toThrow('a background process kept its standard output open')
    await pid.expectEnded()
  })

  it('kills the command when it is closed', async () => {
    const pid = new PidFile()
    const sink = await openTestSink({ command: `echo $$ > "${pid.path}"; exec sleep 600` })
    const reading = sink.read()
    await pid.read()
    await sink.close()
    await expect(reading).rejects.toThrow('the sink command was closed')
    await pid.expectEnded()
  })
})

describe('a function sink', () => {
  it('converts IDs and values to text', async () => {
    const sink: Sink = (_, { seed }) =>
      new Set([seed, 2n ** 63n, { id: 'a', value: { big: 2n ** 63n } }, { id: 1, value: 'x' }])
    expect(await read(sink)).toEqual([
      { id: '7', value: null },
      { id: '9223372036854775808', value: null },
      { id: 'a', value: '{"big":9223372036854775808}' },
      { id: '1', value: 'x' },
    ])
  })

  it.each([
    ['1\n2', 'the sink function: expected an array or another iterable, found "1\\n2"'],
    [undefined, 'found nothing'],
    [Buffer.from('1'), 'found an object'],
    [['1', null], 'row 2: expected an ID or { id, value }, found null'],
    [[{ key: 1 }], 'row 1: expected a string or a number in "id", found nothing'],
    [[2 ** 60], 'is not an exact number'],
    [[''], 'row 1: the ID is empty'],
    [[{ id: 1, value: 'x'.repeat(2 ** 20) }], 'row 1: the row exceeds the limit of 1 MiB'],
  ])('rejects the invalid result %#', async (result, message) => {
    await expect(read(() => result)).rejects.toThrow(message)
  })

  it('rejects for an exception, a timeout and an endless result', async () => {
    const endless = function* () {
      for (;;) yield '1'
    }
    await expect(read(() => Promise.reject(new Error('down')))).rejects.toThrow(
      'the sink function threw: down',
    )
    const late = 'the sink function did not finish within 5 ms'
    await expect(read(() => new Promise(() => undefined), 5)).rejects.toThrow(late)
    await expect(read(endless, 5)).rejects.toThrow(late)
    await expect(read(endless)).rejects.toThrow('exceeds the limit of 1,000,000 rows')
  })

  it('never returns the result of a read that began before the call', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    let calls = 0
    const sink = await openTestSink(async () => {
      const id = ++calls
      await promise
      return [id]
    })
    const first = sink.read()
    await eventually(() => expect(calls).toBe(1))
    const results = Promise.all([first, sink.read(), sink.read()])
    resolve()
    expect((await results).map(([row]) => row?.id)).toEqual(['1', '2', '2'])
  })
})

describe('the HTTP sink', () => {
  async function open() {
    const sink = await openTestSink({ http: 0 })
    const send = (path: string, init: RequestInit = {}) =>
      fetch(`http://127.0.0.1:${sink.http!.port}${path}`, { method: 'POST', ...init })
    return { sink, send }
  }

  it('records complete requests that write', async () => {
    const { sink, send } = await open()
    const partial = connect(sink.http!.port, '127.0.0.1').resume()
    await once(partial.end('POST /1 HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n{'), 'close')
    const response = await send('/orders/a%20b?c=/d', { body: 'é', headers: { 'X-Key': 'k' } })
    expect(await response.json()).toEqual({})
    await send('/health', { method: 'GET' })
    await send('/orders/100%/', { method: 'DELETE' })
    expect(await sink.read()).toMatchObject([
      { id: 'a b', value: 'é', headers: { 'x-key': 'k', ':path': '/orders/a%20b?c=/d' } },
      { id: '100%', value: null },
    ])
  })

  it('limits the bytes of incomplete requests', async () => {
    const { sink } = await open()
    const closed = Array.from({ length: 5 }, () => {
      const socket = connect(sink.http!.port, '127.0.0.1')
        .on('error', () => undefined)
        .resume()
      socket.write(`POST /1 HTTP/1.1\r\nHost: a\r\nContent-Length: ${2 ** 24}\r\n\r\n`)
      socket.write(Buffer.alloc(13 * 2 ** 20))
      return new Promise((resolve) => socket.on('close', resolve))
    })
    await Promise.race(closed)
    await expect(sink.read()).rejects.toThrow('the requests in progress exceed the limit of 64 MiB')
  })

  it('records nothing while it rejects requests', async () => {
    const { sink, send } = await open()
    const effect = sink.http!.reject(429)
    const { status, headers } = await send('/1')
    effect.remove()
    await send('/2')
    expect([status, headers.get('retry-after'), effect.hits]).toEqual([429, '1', 1])
    expect(await sink.read()).toMatchObject([{ id: '2' }])
  })

  it.each([
    [1, 17, 'the HTTP sink, request 1: the request exceeds the limit of 16 MiB'],
    [5, 13, 'the HTTP sink, request 5: the total exceeds the limit of 64 MiB'],
  ])('fails after %i requests of %i MiB', async (count, size, message) => {
    const { sink, send } = await open()
    const body = Buffer.alloc(size * 2 ** 20, 'x')
    for (let sent = 0; sent < count; sent++) await send('/1', { body }).catch(() => undefined)
    await expect(sink.read()).rejects.toThrow(message)
  })
})
