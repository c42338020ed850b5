import { once } from 'node:events'
import { buffer, text } from 'node:stream/consumers'
import { describe, expect, it, vi } from 'vitest'
import { IDLE, IMAGE, startOfflineDocker } from '../../../support/compose/docker-client.ts'

const ATTACHED = { AttachStdout: true, AttachStderr: true }

async function startTools(Tty = true) {
  const docker = await startOfflineDocker()
  await docker.run('tools', IMAGE, {}, { ...IDLE, Tty })

  const createExec = async (Cmd: string[], fields: object = ATTACHED) =>
    (await docker.call('POST /containers/tools/exec', { Cmd, ...fields })).json.Id as string
  return { ...docker, createExec, log: docker.engine.find('tools').log }
}

describe('an exec', () => {
  it('starts only once, and has an exit code when it has ended', async () => {
    const { call, createExec } = await startTools()
    const id = await createExec(['sh', '-c', 'exit 3'])
    expect((await call(`GET /exec/${id}/json`)).json).not.toHaveProperty('ExitCode')

    expect((await call(`POST /exec/${id}/start`)).status).toBe(200)
    expect((await call(`GET /exec/${id}/json`)).json).toMatchObject({ Running: false, ExitCode: 3 })
    expect((await call(`POST /exec/${id}/start`)).status).toBe(409)
  })

  it('needs a command, a known ID and a container that is not paused', async () => {
    const { call, createExec } = await startTools()
    const id = await createExec(['true'])
    expect((await call('POST /containers/tools/exec', { Cmd: [] })).status).toBe(400)
    expect((await call('POST /exec/unknown/start')).status).toBe(404)

    await call('POST /containers/tools/pause')
    expect((await call('POST /containers/tools/exec', { Cmd: ['true'] })).status).toBe(409)
    expect((await call(`POST /exec/${id}/start`)).status).toBe(409)
  })

  it('keeps running after the response if it is detached', async () => {
    const { call, createExec } = await startTools()
    const id = await createExec(IDLE.Cmd)

    expect(await call(`POST /exec/${id}/start`, { Detach: true })).toMatchObject({
      status: 200,
      text: '',
    })
    expect((await call(`GET /exec/${id}/json`)).json).toMatchObject({ Running: true })
  })

  it.each([
    [{ AttachStdout: true }, /^out\r\n$/],
    [{ AttachStderr: true }, /^cat: .*No such file.*\r\n$/],
  ])('with %j sends only that stream', async (fields, output) => {
    const { call, createExec } = await startTools()
    const id = await createExec(['sh', '-c', 'echo out; cat /tmp/missing'], fields)

    expect((await call(`POST /exec/${id}/start`, { Tty: true })).text).toMatch(output)
  })

  describe('on an upgraded connection', () => {
    async function upgrade(Cmd: string[], Tty: boolean): Promise<string> {
      const { connect, createExec } = await startTools()
      const id = await createExec(Cmd, { ...ATTACHED, AttachStdin: true, Tty })
      const body = '{"Tty":true}'
      const headers = `Host: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: ${body.length}`

      const socket = connect()
      socket.write(`POST /exec/${id}/start HTTP/1.1\r\n${headers}\r\n\r\n${body}input\n`)
      await once(socket, 'readable')
      return text(socket.end())
    }

    it('reads the input that follows the body', async () => {
      expect(await upgrade(['cat'], false)).toMatch(/^HTTP\/1.1 101 .*\r\n\r\ninput\r\n$/s)
    })

    it.each([
      [['/bin/bash'], 'cannot be interactive'],
      [['kafka-console-producer', '--topic', 'orders'], 'cannot be interactive'],
      [['sh', '-c', 'cat; echo done'], '\r\n\r\ndone\r\n'],
    ])('with a terminal, responds to %j with %j', async (words, output) => {
      expect(await upgrade(words, true)).toContain(output)
    })
  })
})

describe('the log', () => {
  it.each([
    ['stdout=1&stderr=true', 'a b c'],
    ['stdout=1&stderr=0', 'a c'],
    ['stderr=1', 'b'],
    ['stdout=1&stderr=1&tail=2', 'b c'],
    ['stdout=1&stderr=1&tail=0', ''],
    ['stdout=1&stderr=1&tail=all', 'a b c'],
    ['stdout=1&stderr=1&since=2', 'b c'],
    ['stdout=1&stderr=1&until=2', 'a b'],
    ['stderr=1&timestamps=1', '1970-01-01T00:00:02.000000000Z b'],
  ])('with %s has "%s"', async (query, lines) => {
    const { call, log } = await startTools()
    {
      using now = vi.spyOn(Date, 'now')
      for (const [index, line] of ['a', 'b', 'c'].entries()) {
        now.mockReturnValue(1000 * (index + 1))
        log.write(line === 'b' ? 'stderr' : 'stdout', `${line}\n`)
      }
    }

    const response = await call(`GET /containers/tools/logs?${query}`)
    expect(response.text.trim().replaceAll('\r\n', ' ')).toBe(lines)
  })

  it('has a frame for each line if the container has no terminal', async () => {
    const { open, log } = await startTools(false)
    log.write('stdout', 'a\n')
    log.write('stderr', 'b')

    const response = await open('GET /containers/tools/logs?stdout=1&stderr=1')

    expect(response.headers['content-type']).toBe('application/vnd.docker.multiplexed-stream')
    expect(await buffer(response)).toEqual(
      Buffer.from('\x01\0\0\0\0\0\0\x02a\n\x02\0\0\0\0\0\0\x01b'),
    )
  })

  it.each([
    ['GET /containers/tools/logs?stdout=1', 'old\r\n'],
    ['GET /containers/tools/logs?stdout=1&follow=1', 'old\r\nnew\r\n'],
    ['POST /containers/tools/attach?stdout=1&stream=1', 'new\r\n'],
    ['POST /containers/tools/attach?stdout=1&logs=1', 'old\r\n'],
  ])('for %s has %j when the container exits', async (route, output) => {
    const { open, call, log } = await startTools()
    log.write('stdout', 'old\n')

    const response = await open(route)
    log.write('stdout', 'new\n')
    await call('POST /containers/tools/kill')

    expect(await text(response)).toBe(output)
  })

  it('ends at the time "until" although the client follows it', async () => {
    const { call } = await startTools()

    expect((await call('GET /containers/tools/logs?stdout=1&follow=1&until=1')).status).toBe(200)
    expect((await call('GET /containers/tools/logs?stdout=1&since=noon')).status).toBe(400)
  })

  it('of a stopped container ends although the client follows it', async () => {
    const { call, log } = await startTools()
    log.write('stdout', 'old\n')
    await call('POST /containers/tools/kill')

    expect((await call('GET /containers/tools/logs?stdout=1&follow=1')).text).toBe('old\r\n')
  })
})

describe("the input of a container's command", () => {
  it('cannot be attached to a shell', async () => {
    const { call } = await startOfflineDocker()
    await call('POST /containers/create?name=tools', { Image: IMAGE, Cmd: ['bash'] })

    expect((await call('POST /containers/tools/attach?stdin=1&stream=1')).status).toBe(501)
  })

  it('fails the command only when data arrives', async () => {
    const { connect, engine } = await startTools(false)
    const headers = 'Host: docker\r\nConnection: Upgrade\r\nUpgrade: tcp'
    const socket = connect()
    socket.write(`POST /containers/tools/attach?stdin=1&stream=1 HTTP/1.1\r\n${headers}\r\n\r\n`)
    expect(String(await once(socket, 'data'))).toContain('101 UPGRADED')
    expect(engine.rejections.size).toBe(0)

    socket.write('record\n')

    await expect.poll(() => [...engine.rejections].join()).toContain('no standard input')
  })
})
