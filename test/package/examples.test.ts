import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ROOT } from '../../tools/build/manifest.ts'
import { PATIENCE_MS } from '../support/eventually.ts'
import { CORE } from '../support/tiers/core-tests.ts'
import { runOrderSuite } from './support/order-service.ts'
import { UserProject } from './support/user-project.ts'
import { pinned, tarball } from './support/workspace.ts'

const TIMEOUT = `--testTimeout=${PATIENCE_MS}`
const SUITES = [
  ['node-test-kafkajs', 'node --test', / pass 2$/m],
  [
    'jest-platformatic',
    `NODE_OPTIONS=--experimental-vm-modules npx jest ${TIMEOUT}`,
    /^Tests: +2 passed/m,
  ],
  ['connect-pipeline', `npx vitest run ${TIMEOUT}`, /Tests +1 passed/],
  ['sqlite-avro', 'node copy.mjs', /warehouse:[^]*'crème brûlée' +│ 650[^]*'a lamp' +│ null/],
  ['connector-package', `npx vitest run ${TIMEOUT}`, /Tests +3 passed/],
  ['streams', 'node --test', / pass 3$/m],
  ['features', 'node --test', / pass [1-9]\d+$/m],
] as const

it.each(SUITES)('examples/%s passes', async (name, command, summary) => {
  const project = await UserProject.shared()
  project.copy(`examples/${name}`)
  expect(await project.run(command)).toMatch(summary)
})

it('examples/order-service passes on kafkajs', CORE, async () => {
  expect(await runOrderSuite('kafkajs')).toMatch(/Tests +50 passed/)
})

it('examples/order-service passes on @platformatic/kafka', async () => {
  expect(await runOrderSuite('platformatic')).toMatch(/Tests +50 passed/)
})

it('examples/mocha-kafkajs passes', async () => {
  const project = await UserProject.install(['mocha@12.0.3', ...pinned('kafkajs')])
  project.copy('examples/mocha-kafkajs')
  expect(await project.run('npx mocha orders.test.js')).toContain('2 passing')
})

it('examples/nestjs passes', async () => {
  const project = await UserProject.install()
  project.copy('examples/nestjs')
  await project.run(`npm install --save-dev '${tarball()}'`)
  expect(await project.run('npx jest')).toMatch(/^Tests: +1 passed/m)
})

/** Starts a cluster and a worker whose properties file is changed only to use free ports. */
function startWorker(project: UserProject, command: string, file: string, connectors = '') {
  project.write(
    'worker.sh',
    `sed -e "s/localhost:9092/$KAFKA_BOOTSTRAP_SERVERS/" -e 's#/tmp/##' -e /^listeners/d ${file} > local.properties
    echo listeners=http://127.0.0.1:0 >> local.properties
    exec kafkette ${command} local.properties ${connectors}`,
  )
  return project.start('kafkette start --data-dir data -- sh worker.sh')
}

it('examples/connect copies a file with a standalone worker', async () => {
  const project = await UserProject.shared()
  project.copy('examples/connect')
  project.write('test.txt', 'two books\n')
  await using _worker = startWorker(
    project,
    'connect-standalone',
    'connect-standalone.properties',
    'connect-file-*',
  )
  await expect.poll(() => project.read('test.sink.txt')).toBe('two books\n')
})

it('examples/connect starts a distributed worker', async () => {
  const project = await UserProject.shared()
  project.copy('examples/connect')
  await using worker = startWorker(project, 'connect-distributed', 'connect-distributed.properties')
  const url = /http:\/\/127\.0\.0\.1:[1-9]\d*/
  await expect.poll(() => worker.output).toMatch(url)
  const health = async () => (await fetch(`${url.exec(worker.output)![0]}/health`)).json()
  await expect.poll(health).toMatchObject({ status: 'healthy' })
})

it('examples/connector-package runs as a plugin of a worker', async () => {
  const project = await UserProject.shared()
  project.copy('examples/connector-package')
  // Every reading is a warning, so that the test need not wait for a hot day.
  project.write('warnings.properties', project.read('warnings.properties').replace('=30', '=-50'))
  await using _worker = startWorker(
    project,
    'connect-standalone',
    'worker.properties',
    'weather.properties warnings.properties',
  )
  await expect.poll(() => project.read('warnings.txt')).toMatch(/^Ulm: -?\d/m)
})

it('every example has a test', CORE, () => {
  const here = [...SUITES.map(([name]) => name), 'mocha-kafkajs', 'nestjs', 'connect']
  const elsewhere = [
    'vitest-kafkajs',
    'jest-kafkajs',
    'go',
    'java',
    'python',
    'chaos',
    'chaos-connectors',
    'postgres-cdc',
    'lesson',
    'exercises',
    'simulation',
    'order-service',
  ]
  expect(readdirSync(join(ROOT, 'examples')).sort()).toEqual(
    ['README.md', ...here, ...elsewhere].sort(),
  )
})
