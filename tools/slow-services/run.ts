// Runs `kafkette bench service` with its defaults on each slow service of this folder, and on its fix.
//
//   node tools/slow-services/run.ts [--main dist/cli/main.js] [--variant slow|fixed] [NAME...]
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { Report } from '../../bench/report/report.ts'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import type { LimitCause } from '../../failures/causes/slow-service.ts'
import { DIST } from '../build/manifest.ts'

interface Service {
  readonly command: readonly string[]
  readonly cause: LimitCause
  /** By variant. */
  readonly flags?: Readonly<Record<string, string>>
}

const FUNCTION_MS = 20
const GO = ['./target/services']
const PYTHON = ['python', 'services.py']
const NODE = [process.execPath, 'services.mjs']
const PROXY = '--proxy FUNCTION_URL'

const SERVICES: Readonly<Record<string, Service>> = {
  'sync-commit': { command: GO, cause: 'commit-per-record' },
  'batch-timeout': { command: GO, cause: 'awaited-send' },
  'partition-size': { command: GO, cause: 'small-fetches' },
  'schema-parsing': { command: GO, cause: 'cpu' },
  flush: { command: PYTHON, cause: 'awaited-send' },
  transactor: { command: PYTHON, cause: 'transaction-per-record' },
  'short-lived': { command: PYTHON, cause: 'rebalances' },
  'work-queue': {
    command: PYTHON,
    cause: 'idle-instances',
    flags: { slow: '--instances 3 --partitions 1', fixed: '--instances 3 --partitions 3' },
  },
  'new-producer': { command: NODE, cause: 'connection-per-record' },
  invoker: { command: NODE, cause: 'dependency', flags: { slow: PROXY, fixed: PROXY } },
  sleeper: { command: NODE, cause: 'unseen-wait' },
  uploads: {
    command: NODE,
    cause: 'hot-partition',
    flags: { slow: '--instances 3 --keys 1', fixed: '--instances 3' },
  },
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    main: { type: 'string', default: join(DIST, 'cli/main.js') },
    variant: { type: 'string', multiple: true, default: ['slow', 'fixed'] },
  },
})
const names = positionals.length > 0 ? positionals : Object.keys(SERVICES)
const unknown = names.find((name) => !(name in SERVICES))
if (unknown !== undefined) throw new Error(`There is no service "${unknown}"`)

const cwd = import.meta.dirname
execFileSync('go', ['build', '-o', 'target/services', '.'], { cwd, stdio: 'inherit' })

const server = createServer((request, response) => {
  request.resume()
  setTimeout(() => response.end(), FUNCTION_MS)
})
await once(server.listen(0, '127.0.0.1').unref(), 'listening')
const { port } = server.address() as AddressInfo

for (const name of names) {
  for (const variant of values.variant) await run(name, variant)
}

async function run(name: string, variant: string): Promise<void> {
  const { command, cause, flags } = SERVICES[name]!
  const options = `--input orders --output invoices --json ${flags?.[variant] ?? ''}`
  const args = [...`bench service ${options}`.trim().split(' '), '--', ...command, name, variant]
  const env = { ...process.env, FUNCTION_URL: `http://127.0.0.1:${port}/` }

  const startedMs = performance.now()
  const { stdout, stderr } = await new LaunchedProcess([process.execPath, values.main, ...args], {
    cwd,
    env,
    maxOutputChars: Infinity,
  }).exited
  const seconds = Math.round((performance.now() - startedMs) / 1000)

  const service = stdout === '' ? undefined : (JSON.parse(stdout) as Report).service
  const isExpected =
    service !== undefined && (service.limit?.cause === cause) === (variant === 'slow')
  const rate = `${service?.lowerBound ? 'at least ' : ''}${service?.recordsPerSecond.toFixed(1)}`
  console.log(`${name}, ${variant}: ${rate} records/s in ${seconds} s; ${service?.limit?.summary}`)
  if (isExpected) return

  console.error('UNEXPECTED', stderr, JSON.stringify(service))
  process.exitCode = 1
}
