// The files that containers share through a named volume.
import { expect, it } from 'vitest'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { ContainerFiles } from '../../../../containers/model/container-files.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { plan } from '../../../support/compose/offline-plan.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'
import { logOf, optionsOf } from './plain-containers.ts'

/** Starts a script, and returns a function that resolves with its exit code and output. */
async function start(engine: Engine, script: string, target = '/data') {
  const files = new ContainerFiles(new Map([[target, { volume: 'data' }]]))
  const container = engine.create(optionsOf('', { command: ['sh', '-c', script], files }))
  const exit = container.nextExit
  await container.start()
  return async () => [await exit, logOf(container)]
}

const run = async (...args: Parameters<typeof start>) => (await start(...args))()

it('passes new, empty and deleted files to a later container', async () => {
  const { engine } = offlineEngine()
  await run(engine, 'mkdir /data/a; echo 1 > /data/a/id; touch /data/done /data/old')
  await run(engine, 'rm /data/old; echo 2 >> /data/a/id')

  expect(await run(engine, 'ls /in; cat /in/a/id', '/in')).toEqual([0, 'a\ndone\n1\n2\n'])
})

it('passes a file to a container that is waiting for it', async () => {
  const { engine } = offlineEngine()
  const reader = await start(engine, 'until [ -f /data/id ]; do sleep 0.01; done; cat /data/id')
  await run(engine, 'echo 7 > /data/id')

  expect(await reader()).toEqual([0, '7\n'])
})

it.each(['/usr/bin', '/etc/confluent'])(
  "does not take the image's %s for the volume's files",
  async (target) => {
    const { engine } = offlineEngine()
    await run(engine, 'true', target)

    expect(await run(engine, 'ls /data')).toEqual([0, ''])
  },
)

it('has no files after it has been removed', async () => {
  const { engine } = offlineEngine()
  await run(engine, 'touch /data/old')
  await engine.remove(engine.containers[0]!)
  engine.volumes.remove('data')

  expect(await run(engine, 'ls /data')).toEqual([0, ''])
})

it.each([
  ['echo east > /shared/rack', 'east'],
  ['echo east > /shared/rack; python3 complete.py', undefined],
])("gives a server of a Compose file what '%s' writes, if it all runs", async (script, rack) => {
  const volumes = ['shared:/shared']
  const command = [
    'sh',
    '-c',
    'export KAFKA_BROKER_RACK=$$(cat /shared/rack); /etc/kafka/docker/run',
  ]
  const { servers } = await plan({
    kafka: kraftService(9092, {}, { command, volumes }),
    writer: { image: 'busybox', command: ['sh', '-c', script], volumes },
  })

  expect(servers[0]!.properties['broker.rack']).toBe(rack)
})
