// What the Docker API rejects, and what a container cannot do to this machine.
import { once } from 'node:events'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { dirname, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { packTar } from 'modern-tar'
import { expect, it, onTestFinished } from 'vitest'
import { EngineSocket } from '../../../containers/docker/engine-socket.ts'
import { hostConfig, startDocker } from '../../support/compose/docker-client.ts'
import { projectFolder } from '../../support/compose/project-folder.ts'
import { skipWithout } from '../../support/platform.ts'

const IMAGE = 'confluentinc/cp-kafka:7.5.0'
const IDLE = { Cmd: ['sleep', 'infinity'] }

it("does not take a registry's host name for the name of a Kafka image", async () => {
  const { call } = await startDocker()
  const create = (Image: string) =>
    call('POST /containers/create', { Image, Cmd: ['sh', '-c', 'true'] })

  expect((await create('registry.example.com/alpine')).status).toBe(404)
  expect((await create('kafka:5000/tools/alpine:3')).status).toBe(404)
  expect((await create('registry.example.com/team/kafka')).status).toBe(201)
})

it('rejects other images and routes by name, and remembers the images', async () => {
  const { engine, call } = await startDocker()

  const created = await call('POST /containers/create', { Image: 'postgres:16' })
  const console = await call('POST /containers/create', { Image: 'provectuslabs/kafka-ui' })
  await call('POST /images/create?fromImage=redis&tag=7')
  await call('POST /build?t=shop')
  const route = await call('GET /events')

  expect(created).toMatchObject({
    status: 404,
    json: { message: expect.stringMatching(/postgres:16.*database/) },
  })
  expect(console.status).toBe(404)
  expect(route).toMatchObject({
    status: 501,
    json: { message: expect.stringContaining('GET /events') },
  })
  expect([...engine.rejections].map((text) => text.split(': ')[0])).toEqual([
    'postgres:16',
    'provectuslabs/kafka-ui',
    'redis:7',
    'shop',
  ])
})

it('puts the socket in a directory that only its user can enter', async () => {
  skipWithout('POSIX tools')
  const { socket } = await startDocker()

  expect(statSync(dirname(socket.path)).mode & 0o777).toBe(0o700)
})

it.each([
  [{ Image: 5 }, 'Image must be string'],
  [{ Image: IMAGE, HostConfig: { PortBindings: { '70000/tcp': [] } } }, '"70000"'],
  [Buffer.from('{'), 'Invalid request body'],
])('responds to an invalid definition with one message', async (body, text) => {
  const { call } = await startDocker()

  const { status, json } = await call('POST /containers/create', body)

  expect({ status, ...json }).toEqual({ status: 400, message: expect.stringContaining(text) })
})

it.each([
  ['python3 make-config.py; /etc/confluent/docker/run', 'without python3'],
  ['export KAFKA_AUTHORIZER_CLASS_NAME=my.Own; /etc/confluent/docker/run', 'my.Own'],
  [
    'echo ssl.client.auth=required >> /etc/kafka/kafka.properties; /etc/confluent/docker/launch',
    "image's",
  ],
  ['(sleep 5; kafka-topics --create) & /etc/confluent/docker/run', 'background job'],
])('ends a container whose command cannot run exactly: %s', async (script, reason) => {
  const { engine, run, call } = await startDocker()

  await run('kafka', IMAGE, {}, { Cmd: ['sh', '-c', script] })

  expect((await call('POST /containers/kafka/wait')).json).toEqual({ StatusCode: 125 })
  expect([...engine.rejections]).toEqual([expect.stringContaining(reason)])
})

it('fails the command for an exec that did not finish only if ACLs may be missing', async () => {
  const { engine, run, exec } = await startDocker()
  await run('tools', IMAGE, {}, IDLE)

  expect(await exec('tools', 'java -version')).toMatchObject({ exitCode: 125 })
  expect(engine.rejections.size).toBe(0)

  await exec('tools', 'kafka-acls --add --deny-principal "User:$(python3 name.py)" --topic pay')
  expect([...engine.rejections]).toEqual([expect.stringContaining('ACLs or users may be missing')])
})

it('keeps uploads and writes inside the container, and reports what it ignores', async () => {
  const { call, run, exec, upload, printed } = await startDocker()
  const folder = projectFolder({ 'mounted.txt': 'mine', 'secret.txt': 'secret' })
  const Binds = [`${join(folder, 'mounted.txt')}:/mounted.txt`, 'data:/data']
  await run('tools', IMAGE, {}, { ...IDLE, ...hostConfig('', [], { Binds, Memory: 1 }) })

  const link = { header: { name: 'host', size: 0, type: 'symlink', linkname: folder } } as const
  await call('PUT /containers/tools/archive?path=/', await packTar([link]))
  await upload('tools', {
    [`../../..${folder}/new.txt`]: 'a',
    'host/linked.txt': 'b',
    'mounted.txt': 'c',
  })

  expect(await exec('tools', 'cat /mounted.txt; echo d > /mounted.txt')).toEqual({
    exitCode: 0,
    output: 'c',
  })
  expect(await exec('tools', 'cat /host/secret.txt')).toMatchObject({ exitCode: 125 })
  expect(readFileSync(join(folder, 'mounted.txt'), 'utf8')).toBe('mine')
  expect(['new.txt', 'linked.txt'].filter((name) => existsSync(join(folder, name)))).toEqual([])
  expect(printed.slice(0, 2)).toEqual([
    expect.stringContaining('ignoring Memory'),
    expect.stringContaining('volume at /data'),
  ])

  const inflated = await call(
    'PUT /containers/tools/archive?path=/',
    gzipSync(Buffer.alloc(65 * 2 ** 20)),
  )
  expect(inflated).toMatchObject({
    status: 400,
    json: { message: expect.stringContaining('64 MiB') },
  })
})

it('responds with the error if the engine cannot start', async () => {
  const socket = new EngineSocket(() => Promise.reject(new Error('too many containers')))
  await socket.listen()
  onTestFinished(() => socket.close())

  const request = get({ socketPath: socket.path, path: '/_ping' })
  const [response] = (await once(request, 'response')) as [IncomingMessage]

  expect(response.statusCode).toBe(500)
  expect(await json(response)).toEqual({ message: 'too many containers' })
})
