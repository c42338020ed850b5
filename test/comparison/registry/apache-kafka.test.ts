// Two `kafkette schema-registry` processes keep their state in Apache Kafka.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import { RegistryClient } from '../../../platform/registry/client/registry-client.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { avro, call } from '../../support/fixture/registry-requests.ts'
import { kafkette, type CliProcess } from '../../support/process/cli-process.ts'
import { findKafka } from '../find-kafka.ts'

const HOST = '127.0.0.1'
const WAIT = { timeout: 60_000, interval: 50 }
const WRITERS = 4

interface Instance {
  readonly url: string
  readonly process: CliProcess
}

interface Version {
  readonly subject: string
  readonly id: number
  readonly schema: string
}

const kafka = await findKafka()

async function startInstance(bootstrapServers: string): Promise<Instance> {
  const url = `http://${HOST}:${await findFreePort(HOST)}`
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-registry-'))
  const file = join(directory, 'registry.properties')
  const properties = [
    `kafkastore.bootstrap.servers=${bootstrapServers}`,
    `listeners=${url}`,
    'kafkagroup.session.timeout.ms=4000',
    'kafkagroup.heartbeat.interval.ms=200',
  ]
  writeFileSync(file, properties.join('\n'))
  const process = kafkette('schema-registry', file)
  onTestFinished(async () => {
    await process.stop('SIGKILL')
    rmSync(directory, { recursive: true })
  })
  await process.text(new RegExp(url))
  return { url, process }
}

/** The URL of the leader, according to the instance's log. */
function leaderOf({ url, process }: Instance): string | undefined {
  const leader = [...process.output.matchAll(/The leader is (this instance|http:[\d/.:]+)/g)].at(-1)
  return leader?.[1] === 'this instance' ? url : leader?.[1]
}

async function versionsOf({ url }: Instance): Promise<Version[]> {
  const versions = await call<Version[]>(url, 'GET /schemas')
  return versions.map(({ subject, id, schema }) => ({ subject, id, schema }))
}

it.skipIf(kafka === null)('elects a leader, survives its SIGKILL, and reloads', async () => {
  const properties = { 'group.min.session.timeout.ms': '1000' }
  await using cluster = await LocalCluster.start(kafka!, { properties })
  const start = () => startInstance(cluster.bootstrapServers)
  const instances = await Promise.all([start(), start()])
  const [leader, follower] = instances.sort((a, b) => (a.url < b.url ? -1 : 1))
  await vi.waitFor(() => expect(instances.map(leaderOf)).toEqual([leader.url, leader.url]), WAIT)

  const acknowledged: Version[] = []
  let count = 0
  // An attempt that fails is abandoned, so a retry cannot restore a schema or its ID.
  const register = async ({ url }: Instance) => {
    const subject = `s${(count += 1)}`
    const schema = avro(subject)
    const id = await new RegistryClient({ urls: [url] }).register(subject, { schema })
    acknowledged.push({ subject, id, schema })
    return id
  }
  await register(follower)
  expect(await versionsOf(leader)).toEqual(acknowledged)
  expect(await versionsOf(follower)).toEqual(acknowledged)

  // The leader dies with requests in flight. The follower's requests then fail with 50003, which
  // shows that it forwards them.
  const writers = Array.from({ length: WRITERS }, async (_, index) => {
    for (;;) {
      await register(index % 2 === 0 ? leader : follower)
      if (acknowledged.length >= 40) leader.process.kill('SIGKILL')
    }
  })
  const forwarding = { status: 'rejected', reason: { errorCode: 50003 } }
  expect(await Promise.allSettled(writers)).toMatchObject([{}, forwarding, {}, forwarding])
  expect(acknowledged.length).toBeGreaterThanOrEqual(40)
  const highestId = Math.max(...acknowledged.map(({ id }) => id))
  expect(await vi.waitFor(() => register(follower), WAIT)).toBeGreaterThan(highestId)
  expect(leaderOf(follower)).toBe(follower.url)
  const stored = await versionsOf(follower)
  expect(stored).toEqual(expect.arrayContaining(acknowledged))
  expect(new Set(stored.map(({ id }) => id)).size).toBe(stored.length)

  const deleted = acknowledged.at(-1)!
  await call(follower.url, 'PUT /config', { compatibility: 'FULL' })
  await call(follower.url, `DELETE /subjects/${deleted.subject}`)
  await call(follower.url, `DELETE /subjects/${deleted.subject}?permanent=true`)
  await follower.process.stop()
  const restarted = await start()
  expect(await versionsOf(restarted)).toEqual(stored.filter(({ id }) => id !== deleted.id))
  expect(await call(restarted.url, 'GET /config')).toEqual({ compatibilityLevel: 'FULL' })
  expect(await register(restarted)).toBeGreaterThan(deleted.id)
})
