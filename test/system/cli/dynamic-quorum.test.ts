// The steps of Kafka's KRaft guide, with separate processes.
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { format, ServerFolder, type ServerFile } from '../../support/process/server-files.ts'

const HOST = '127.0.0.1'
const READY = /^ready/m

async function writeControllers(folder: ServerFolder, settings = {}) {
  const ports = [await findFreePort(HOST), await findFreePort(HOST), await findFreePort(HOST)]

  return ports.map((port, index) =>
    folder.write(index + 1, port, {
      'process.roles': 'controller',
      'controller.quorum.bootstrap.servers': ports.map((each) => `${HOST}:${each}`).join(),
      listeners: `CONTROLLER://${HOST}:${port}`,
      ...settings,
    }),
  ) as [ServerFile, ServerFile, ServerFile]
}

function quorum({ port }: ServerFile, ...args: string[]) {
  return runKafkette('metadata-quorum', '--bootstrap-controller', `${HOST}:${port}`, ...args)
}

async function votersAt(file: ServerFile) {
  const { stdout } = await quorum(file, 'describe', '--status')
  const voters = JSON.parse(/^CurrentVoters: +(.*)$/m.exec(stdout)?.[1] ?? '[]') as {
    directoryId: string
  }[]
  return voters.map(({ directoryId }) => directoryId)
}

function directoryIdOf({ directory }: ServerFile) {
  return /^directory\.id=(.*)$/m.exec(readFileSync(join(directory, 'meta.properties'), 'utf8'))![1]!
}

it('adds controllers to a standalone one, which is then removed and unregistered', async () => {
  using folder = new ServerFolder()
  const [first, second, third] = await writeControllers(folder)
  await format(first, '--standalone')
  for (const file of [second, third]) await format(file, '--no-initial-controllers')

  await using one = kafkette('server', first.path)
  await using two = kafkette('server', second.path)
  await using three = kafkette('server', third.path)
  await Promise.all([one, two, three].map((server) => server.text(READY)))

  for (const file of [second, third]) {
    const { stdout } = await quorum(first, '--command-config', file.path, 'add-controller')
    expect(stdout).toContain(`Added controller ${file.id} with directory id ${directoryIdOf(file)}`)
  }
  const features = await runKafkette(
    'features',
    '--bootstrap-controller',
    `${HOST}:${third.port}`,
    'describe',
  )
  expect(features.stdout).toMatch(/kraft\.version.*FinalizedVersionLevel: 1/)

  const remove = [
    'remove-controller',
    '-i',
    '1',
    `--controller-directory-id=${directoryIdOf(first)}`,
    '--unregister',
  ]
  expect(await quorum(second, ...remove)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Unregistered KRaft controller 1'),
  })
  expect(await votersAt(second)).toEqual([second, third].map(directoryIdOf))
  expect((await quorum(second, ...remove)).stderr).toContain('Failed to remove KRaft voter 1')
})

it('replaces the disk of an initial controller, which joins by itself', async () => {
  using folder = new ServerFolder()
  const files = await writeControllers(folder, { 'controller.quorum.auto.join.enable': 'true' })
  const ids = ['inX6JFLySPiFTUt0vbQiQA', 'CQ93zO6mQfm0Gv0AgLSQrQ', '3Db5QLSqSZieL3rJBUUegA']
  const initial = files.map(({ id, port }) => `${id}@${HOST}:${port}:${ids[id - 1]}`).join()
  for (const file of files) await format(file, '--initial-controllers', initial)

  await using one = kafkette('server', files[0].path)
  await using two = kafkette('server', files[1].path)
  await Promise.all([one, two].map((server) => server.text(READY)))
  expect(await votersAt(files[0])).toEqual(ids)

  rmSync(files[2].directory, { recursive: true })
  await format(files[2], '--no-initial-controllers')
  await using three = kafkette('server', files[2].path)
  await three.text(READY)
  expect(await votersAt(files[2])).toEqual(files.map(directoryIdOf))
})

it('rejects initial controllers with a repeated ID', async () => {
  using folder = new ServerFolder()
  const [file] = await writeControllers(folder)
  const voter = `1@${HOST}:9093:inX6JFLySPiFTUt0vbQiQA`

  expect(await format(file, '--initial-controllers', `${voter},${voter}`)).toMatchObject({
    code: 1,
    stderr: 'Node id 1 was specified more than once.\n',
  })
})
