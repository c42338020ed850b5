// The guards of the engine that need a socket or a server. test/unit/containers has the others.
import { once } from 'node:events'
import { statSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { dirname } from 'node:path'
import { json } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { EngineSocket } from '../../../containers/docker/engine-socket.ts'
import { IMAGE, startDocker } from '../../support/compose/docker-client.ts'
import { skipWithout } from '../../support/platform.ts'

it('puts the socket in a directory that only its user can enter', async () => {
  skipWithout('POSIX tools')
  const { socket } = await startDocker()

  expect(statSync(dirname(socket.path)).mode & 0o777).toBe(0o700)
})

it('ends a container whose command cannot run exactly, although it has launched its server', async () => {
  const { engine, run, call } = await startDocker()

  await run(
    'kafka',
    IMAGE,
    {},
    { Cmd: ['sh', '-c', 'python3 make-config.py; /etc/confluent/docker/run'] },
  )

  expect((await call('POST /containers/kafka/wait')).json).toEqual({ StatusCode: 125 })
  expect([...engine.rejections]).toEqual([expect.stringContaining('without python3')])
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
