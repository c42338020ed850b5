// An uncaught error from a plugin on the worker's event loop must not stop the worker.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { kafkette } from '../../support/process/cli-process.ts'

const PLUGIN = fileURLToPath(new URL('../../support/connect/stray-plugin.ts', import.meta.url))
const root = mkdtempSync(join(tmpdir(), 'test-stray-'))
afterAll(() => rmSync(root, { recursive: true }))

it.each(['connect-standalone', 'connect-distributed'])(
  '%s logs uncaught errors and keeps running',
  async (command) => {
    await using k = await startCluster()
    const file = join(root, `${command}.properties`)
    const lines = [
      `bootstrap.servers=${k.bootstrapServers}`,
      `plugin.path=${PLUGIN}`,
      'listeners=http://127.0.0.1:0',
      'key.converter=StringConverter',
      'value.converter=StringConverter',
      command === 'connect-standalone'
        ? `offset.storage.file.filename=${join(root, 'offsets')}`
        : 'group.id=workers',
      ...['config', 'offset', 'status'].flatMap((each) => [
        `${each}.storage.topic=${each}`,
        `${each}.storage.replication.factor=1`,
      ]),
    ]
    writeFileSync(file, lines.join('\n'))
    await using worker = kafkette(command, file)
    const [, url] = await worker.text(/REST API at (\S+)\/\s/)
    await fetch(`${url}/connectors/stray/config`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ 'connector.class': 'test.StrayConnector' }),
    })
    await worker.text(/keeps running: Error: a stray rejection\n.*stray-plugin/, 'stderr')
    await worker.text(/keeps running: Error: a stray throw\n.*stray-plugin/, 'stderr')
    expect((await fetch(`${url}/`)).status).toBe(200)
    worker.kill('SIGTERM')
    expect((await worker.end()).code).toBe(0)
  },
)
