// The warning about a blocked thread must reach the terminal during the hang, in every test runner.
// The addon is a renamed dependency, because Confluent's client crashes in a worker thread.
import { copyFileSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { UserProject } from './support/user-project.ts'

const HANG = `module.exports = async (k) => {
  const socket = require('node:net').connect(k.broker(1).port, '127.0.0.1')
  await require('node:events').once(socket, 'connect')
  require('./node-librdkafka.node')
  socket.write(Buffer.from([0, 0, 0, 32]))
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
}`

const FILES = {
  'hang.cjs': HANG,
  'vitest.test.mjs': `import { clusterTest } from 'kafkette/vitest'
    import hang from './hang.cjs'
    clusterTest()('hangs', ({ k }) => hang(k), 60_000)`,
  'node.test.mjs': `import { test } from 'node:test'
    import { useCluster } from 'kafkette/node-test'
    import hang from './hang.cjs'
    const k = await useCluster()
    test('hangs', () => hang(k))`,
  'hang.spec.cjs': `test('hangs', () => require('./hang.cjs')(k), 60_000)`,
  'other.spec.cjs': `test('makes jest use its workers', () => {})`,
  'jest.config.json': { testEnvironment: 'kafkette/jest', testRegex: String.raw`spec\.cjs$` },
}

let project: UserProject

beforeAll(async () => {
  project = await UserProject.shared(22)
  for (const [name, content] of Object.entries(FILES)) project.write(name, content)

  const packages = join(project.path, 'node_modules/@node-rs')
  const [addon] = globSync(`crc32-${process.platform}-*/*.node`, { cwd: packages })
  copyFileSync(join(packages, addon!), join(project.path, 'node-librdkafka.node'))
})

it.each([
  'vitest run vitest.test --pool forks',
  'vitest run vitest.test --pool threads',
  'jest --runInBand',
  'jest --maxWorkers 2 --no-cache',
  'node --test node.test.mjs',
])('names the isolation option while "%s" hangs', async (script) => {
  await using command = project.start(script)

  await expect.poll(() => command.output).toMatch(/KAFKETTE_BLOCKED.*\n.*isolation: 'process'/)
})
