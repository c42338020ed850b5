import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

/** Writes the properties of a standalone or distributed worker whose broker is not running. */
async function writeWorkerFile({ path }: ServerFolder): Promise<{ file: string; broker: string }> {
  const broker = `127.0.0.1:${await findFreePort()}`
  const file = join(path, 'worker.properties')
  writeFileSync(
    file,
    `bootstrap.servers=${broker}
    listeners=http://127.0.0.1:0
    key.converter=StringConverter
    value.converter=StringConverter
    offset.storage.file.filename=${join(path, 'offsets')}
    group.id=workers
    config.storage.topic=configs
    offset.storage.topic=offsets
    status.storage.topic=statuses`,
  )
  return { file, broker }
}

it.each([
  ['connect-standalone', 'text', /^warning: (\S+) cannot be reached \(ECONNREFUSED\)/m],
  ['connect-distributed', 'json', /^{"level":40,.*"msg":"(\S+) cannot be reached/m],
])('%s reports an unreachable broker while it retries', async (command, format, warning) => {
  using folder = new ServerFolder()
  const { file, broker } = await writeWorkerFile(folder)
  await using worker = kafkette(command, file, '--log-format', format)
  expect((await worker.text(warning, 'stderr'))[1]).toBe(broker)
})

it('connect-standalone names a connector file that repeats a key or has no name', async () => {
  using folder = new ServerFolder()
  const { file } = await writeWorkerFile(folder)
  const connector = join(folder.path, 'source.properties')
  writeFileSync(connector, 'connector.class=FileStreamSource\ntopic=a\ntopic=b')
  await using worker = kafkette('connect-standalone', file, connector)
  await worker.text(/source\.properties: Connector config lacks "name"/, 'stderr')
  expect(await worker.end()).toMatchObject({
    code: 3,
    stderr: expect.stringContaining(`warning: ${connector}:2: topic is set again on line 3`),
  })
})
