// The errors of the Docker API, its images, and what a container cannot do to this machine.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { packTar, unpackTar } from 'modern-tar'
import { describe, expect, it } from 'vitest'
import {
  hostConfig,
  IDLE,
  IMAGE,
  startOfflineDocker,
} from '../../../support/compose/docker-client.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'

it('rejects other images and routes by name, and remembers the images', async () => {
  const { engine, call } = await startOfflineDocker()

  const created = await call('POST /containers/create', { Image: 'postgres:16' })
  const exporter = await call('POST /containers/create', { Image: 'danielqsj/kafka-exporter' })
  await call('POST /images/create?fromImage=redis&tag=7')
  await call('POST /containers/create', { Image: 'redis:7' })
  await call('POST /build?t=shop')
  const route = await call('GET /swarm')

  expect(created).toMatchObject({
    status: 404,
    json: { message: expect.stringMatching(/postgres:16.*database/) },
  })
  expect(exporter.status).toBe(404)
  expect(route).toMatchObject({
    status: 501,
    json: { message: expect.stringContaining('GET /swarm') },
  })
  expect([...engine.rejections].map((text) => text.split(': ')[0])).toEqual([
    'postgres:16',
    'danielqsj/kafka-exporter',
    'redis:7',
    'shop',
  ])
})

it.each([
  [{ Image: 5 }, 'Image must be string'],
  [{ Image: IMAGE, HostConfig: { PortBindings: { '70000/tcp': [] } } }, '"70000"'],
  [Buffer.from('{'), 'Invalid request body'],
])('responds to an invalid definition with one message', async (body, text) => {
  const { call } = await startOfflineDocker()

  const { status, json } = await call('POST /containers/create', body)

  expect({ status, ...json }).toEqual({ status: 400, message: expect.stringContaining(text) })
})

it('warns once of a route that it does not serve, whatever the container', async () => {
  const { engine, call, printed } = await startOfflineDocker()
  for (const digit of ['a', 'b']) await call(`GET /containers/${digit.repeat(64)}/stats?stream=0`)

  expect(printed).toEqual([
    'warning: Kafkette does not serve GET /containers/{id}/stats of the Docker API',
  ])
  expect(engine.rejections.size).toBe(0)
})

it('responds with a conflict to a name that is in use', async () => {
  const { call } = await startOfflineDocker()
  const create = async () =>
    (await call('POST /containers/create?name=kafka', { Image: IMAGE })).status

  expect([await create(), await create()]).toEqual([201, 409])
})

it.each([
  ['GET /images/apache/kafka:4.0.0/json', 200],
  ['GET /images/postgres:16/json', 200],
  ['GET /images/apache/kafka/history', 501],
  ['POST /images/create?fromImage=team/kafka&tag=1', 200],
])('responds to %s with %i, which does not fail the command', async (route, status) => {
  const { engine, call } = await startOfflineDocker()

  expect((await call(route)).status).toBe(status)
  expect(engine.rejections.size).toBe(0)
})

it('keeps uploads and writes inside the container, and reports what it ignores', async () => {
  const { call, run, exec, upload, printed } = await startOfflineDocker()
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
  expect(await exec('tools', 'cat /host/linked.txt')).toEqual({ exitCode: 0, output: 'b' })
  expect(await exec('tools', 'cat /host/secret.txt')).toMatchObject({ exitCode: 125 })
  expect(readFileSync(join(folder, 'mounted.txt'), 'utf8')).toBe('mine')
  expect(['new.txt', 'linked.txt'].filter((name) => existsSync(join(folder, name)))).toEqual([])
  expect(printed[0]).toContain('ignoring Memory')

  const inflated = await call(
    'PUT /containers/tools/archive?path=/',
    gzipSync(Buffer.alloc(65 * 2 ** 20)),
  )
  expect(inflated).toMatchObject({
    status: 400,
    json: { message: expect.stringContaining('64 MiB') },
  })
})

describe('an archive', () => {
  const file = { header: { name: 'config/a.txt', size: 1 }, body: 'a' }

  async function createTools() {
    const docker = await startOfflineDocker()
    await docker.call('POST /containers/create?name=tools', { Image: IMAGE })
    return docker
  }

  it.each<[string, (archive: Uint8Array) => Uint8Array]>([
    ['complete', (archive) => archive],
    ['compressed', (archive) => gzipSync(archive)],
    ['without its end', (archive) => archive.subarray(0, -1024)],
  ])('that is %s can be copied in and out', async (_, encode) => {
    const { call, open } = await createTools()
    await call('PUT /containers/tools/archive?path=/srv', encode(await packTar([file])))

    const entries = await unpackTar(
      await buffer(await open('GET /containers/tools/archive?path=/srv/config')),
    )

    expect(entries.map(({ header }) => header.name)).toEqual(['config', 'config/a.txt'])
    expect(Buffer.from(entries[1]!.data!).toString()).toBe('a')
  })

  it('keeps symbolic links, and gives a hard link the content of its file', async () => {
    const { call, open } = await createTools()
    const links = [
      { header: { name: 'config/hard', size: 0, type: 'link', linkname: 'config/a.txt' } },
      { header: { name: 'config/soft', size: 0, type: 'symlink', linkname: 'a.txt' } },
      { header: { name: 'current', size: 0, type: 'symlink', linkname: 'config' } },
    ] as const
    const put = async () =>
      (await call('PUT /containers/tools/archive?path=/srv', await packTar([file, ...links])))
        .status
    const copyOut = async (path: string) => {
      const entries = await unpackTar(
        await buffer(await open(`GET /containers/tools/archive?path=${path}`)),
      )
      return entries.map(
        ({ header, data = [] }) => `${header.name}:${header.linkname || String(Buffer.from(data))}`,
      )
    }

    expect([await put(), await put()]).toEqual([200, 200])
    expect(await copyOut('/srv/config')).toEqual([
      'config:',
      'config/a.txt:a',
      'config/hard:a',
      'config/soft:a.txt',
    ])
    expect(await copyOut('/srv/current')).toEqual(['current:config'])
    expect(await copyOut('/srv/current/.')).toEqual(['.:', './a.txt:a', './hard:a', './soft:a.txt'])
    expect(await copyOut('/srv/current/hard')).toEqual(['hard:a'])
  })

  it.each([
    ['true', 400],
    ['false', 200],
  ])(
    'replaces a directory with a file, with noOverwriteDirNonDir=%s: %i',
    async (value, status) => {
      const { call } = await createTools()
      await call('PUT /containers/tools/archive?path=/srv', await packTar([file]))

      const route = `PUT /containers/tools/archive?path=/srv&noOverwriteDirNonDir=${value}`
      const archive = await packTar([{ header: { name: 'config', size: 1 }, body: 'b' }])

      expect((await call(route, archive)).status).toBe(status)
    },
  )

  it.each([
    ['/etc/kafka/secrets/', 200],
    ['/etc/kafka', 200],
    ['/etc/kafka/new.txt', 404],
    ['/opt/kafka/config', 404],
  ])("finds %s among the image's directories: %i", async (path, status) => {
    const { open } = await createTools()

    expect((await open(`HEAD /containers/tools/archive?path=${path}`)).statusCode).toBe(status)
  })

  it('must not have a pipe, and a missing file is not found', async () => {
    const { call } = await createTools()
    const link = { header: { name: 'link', size: 0, type: 'fifo' } } as const

    expect(await call('PUT /containers/tools/archive?path=/', await packTar([link]))).toMatchObject(
      {
        status: 400,
        json: { message: expect.stringContaining('link is a fifo, not a file') },
      },
    )
    expect((await call('GET /containers/tools/archive?path=/link')).status).toBe(404)
  })
})
