// Measures how long a container takes to become ready under `kafkette containers`, without a library's
// own polling. Each run is a new command, whose client creates and starts a container, uploads a starter
// script as Testcontainers does, and follows the log until the broker's ready line. It does so twice.
import { Command } from 'commander'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { packTar } from 'modern-tar'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { median } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'

const IMAGE_VARIABLE = 'BENCH_IMAGE'
const IMAGES = ['apache/kafka:4.0.0', 'confluentinc/cp-kafka:7.6.0']
const WAIT_FOR_SCRIPT = 'while [ ! -f /start.sh ]; do sleep 0.1; done; /start.sh'

const measuredImage = process.env[IMAGE_VARIABLE]
if (measuredImage === undefined) compareImages()
else console.log(JSON.stringify([await timeStart(measuredImage), await timeStart(measuredImage)]))

function compareImages(): void {
  const { runs } = new Command('npm run bench containers --')
    .option('--runs <count>', 'commands for each image', positiveInteger, 11)
    .parse(process.argv.slice(3), { from: 'user' })
    .opts<{ runs: number }>()
  buildPackage()

  const rows: Record<string, object> = {}
  for (const image of IMAGES) {
    const times = Array.from({ length: runs }, () => runCommand(image))
    for (const [index, name] of ['first', 'second'].entries()) {
      const all = times.map((each) => Math.round(each[index] ?? NaN))
      rows[`${image}, ${name}`] = {
        'median ms': median(all),
        min: Math.min(...all),
        max: Math.max(...all),
      }
    }
  }
  console.table(rows)
}

function runCommand(image: string): number[] {
  const args = [
    fileURLToPath(BUILT_MAIN),
    'containers',
    '--',
    process.execPath,
    import.meta.filename,
  ]
  const env = { ...process.env, [IMAGE_VARIABLE]: image }
  return JSON.parse(
    execFileSync(process.execPath, args, { env, stdio: 'pipe' }).toString(),
  ) as number[]
}

async function timeStart(image: string): Promise<number> {
  const startMs = performance.now()
  const created = await send('POST', '/containers/create', JSON.stringify(definitionOf(image)))
  const path = `/containers/${((await json(created)) as { Id: string }).Id}`
  await send('POST', `${path}/start`)

  const { NetworkSettings: network } = (await json(await send('GET', `${path}/json`))) as {
    NetworkSettings: { Ports: Record<string, { HostPort: string }[]> }
  }
  const body = `export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:${network.Ports['9092/tcp']?.[0]?.HostPort}
    /etc/${image.startsWith('apache') ? 'kafka' : 'confluent'}/docker/run`
  await send(
    'PUT',
    `${path}/archive?path=/`,
    await packTar([{ header: { name: 'start.sh', size: body.length }, body }]),
  )

  for await (const chunk of await send('GET', `${path}/logs?follow=1&stdout=1`)) {
    if (!String(chunk).includes('Kafka Server started')) continue

    const elapsedMs = performance.now() - startMs
    await send('DELETE', `${path}?force=1`)
    return elapsedMs
  }
  throw new Error(`${image} exited before it was ready`)
}

function definitionOf(image: string): object {
  return {
    Image: image,
    Cmd: ['sh', '-c', WAIT_FOR_SCRIPT],
    Env: image.startsWith('apache') ? [] : ['KAFKA_ZOOKEEPER_CONNECT=localhost:2181'],
    HostConfig: { PortBindings: { '9092/tcp': [] } },
  }
}

async function send(
  method: string,
  path: string,
  body?: string | Uint8Array,
): Promise<IncomingMessage> {
  const socketPath = process.env['DOCKER_HOST']?.replace('unix://', '')
  const [response] = await once(
    request({ socketPath, method, path, agent: false }).end(body),
    'response',
  )
  return response as IncomingMessage
}
