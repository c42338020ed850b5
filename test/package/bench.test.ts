// `kafkette bench` starts programs and reads files by path, which bundling could break.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { CORE } from '../support/tiers/core-tests.ts'
import { UserProject } from './support/user-project.ts'

it('measures latency with kafkajs, and writes the page', CORE, async () => {
  const project = await UserProject.shared()
  const output = await project.run(
    'kafkette bench latency --client kafkajs --warm-up 0 --runs 1 --duration 100ms --html report.html',
  )
  expect(output).toContain('all 100 acknowledged records are in the log')
  expect(project.read('report.html')).toContain('<svg')
  const pom = 'node_modules/kafkette/dist/fixture/launch/apache-kafka/pom.xml'
  expect(existsSync(join(project.path, pom))).toBe(true)
})

it('starts the bare loop and the network proxy', async () => {
  const project = await UserProject.shared()
  project.write('bench-cases.txt', 'direct:\ndistant: --client-rtt 5ms')
  const output = await project.run(
    'kafkette bench --suite bench-cases.txt --bare-loop --warm-up 0 --runs 1 --max-bytes 1MiB',
  )
  expect(output).toMatch(/share of the bare loop +│ +\d[^]*client link: configured RTT 5 ms/)
})

it('measures the startup of servers and of startCluster()', async () => {
  const project = await UserProject.shared()
  const output = await project.run('kafkette bench startup --runs 1')
  expect(output).toMatch(/1 server process +│ +[\d,]+ │/)
  expect(output).toMatch(/3 broker processes +│ +[\d,]+ │/)
})

it('creates the certificates for a load over TLS', async () => {
  const project = await UserProject.shared()
  const output = await project.run(
    'kafkette bench --tls --idempotent --compression lz4 --warm-up 0 --runs 1 --max-bytes 1MiB',
  )
  expect(output).toContain('acknowledged records are in the log')
})
