// Runs each file of test/vectors/compose-corpus under `kafkette compose`, and with the real
// `docker compose` client under `kafkette containers`. Needs no Docker engine.
// The expected results follow from the documentation of the images and of Kafkette.
// To run one file: npm run test:languages -- compose-corpus -t init-kcat
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SASLOptions } from 'kafkajs'
import { expect, it } from 'vitest'
import { parse } from 'yaml'
import { findFreePort } from '../../../src/real/free-port.ts'
import { ROOT } from '../../../tools/build/manifest.ts'
import { UserProject } from '../support/user-project.ts'
import { INSTALL_PLUGIN } from './support/compose-plugin.ts'
import type { Observation, ProbeRequest, Result } from './support/compose-probe.ts'

/** The extension fields of a file. */
interface Sample {
  /** Options and services for both routes, flags for `up`, and the probe's credentials. */
  readonly 'x-run'?: {
    readonly options?: string
    readonly up?: string
    readonly services?: string
    readonly sasl?: SASLOptions
  }
  /** A topic has one replica, no configs and no records by default. */
  readonly 'x-expect'?: Omit<Result, 'topics'> & { readonly topics?: Result['topics'] }
  /** Both routes must fail, and print this text. */
  readonly 'x-error'?: string
}

const CORPUS = 'test/vectors/compose-corpus'
const FILES = readdirSync(join(ROOT, CORPUS)).filter((name) => name.endsWith('.yaml'))
const PORT_VARIABLES = [
  'KAFKA',
  'KAFKA_2',
  'KAFKA_3',
  'ZOOKEEPER',
  'CONNECT',
  'REGISTRY',
  'UI',
].map((name) => `${name}_PORT`)
const PROBE = `node --no-warnings ${join(import.meta.dirname, 'support/compose-probe.ts')} request.json observation.json`
const TIME_LIMIT_SECONDS = 150
/** The code of `kafkette` for invalid input, and that of `docker compose` for any failure. */
const FAILURE_CODES: Record<string, number> = { compose: 2, containers: 1 }

function readSample(file: string): Sample {
  return parse(readFileSync(join(ROOT, CORPUS, file), 'utf8')) as Sample
}

function listFiles(field: keyof Sample): string[] {
  return FILES.filter((file) => field in readSample(file))
}

function composeCommand(file: string, { 'x-run': run = {} }: Sample, probe: string): string {
  const { options = '', services = '' } = run
  return `kafkette compose -f ${file} ${options} ${services} -- ${probe}`
}

function containersCommand(file: string, { 'x-run': run = {} }: Sample, probe: string): string {
  const { options = '', up = '', services = '' } = run
  const compose = `docker compose -f ${file} ${options}`

  return `kafkette containers -- sh -c '
    ${compose} up --detach ${up} ${services} && ${probe}
    status=$?
    ${compose} logs
    ${compose} down --volumes && exit $status'`
}

function expectedResult({ 'x-expect': stated }: Sample): Result | undefined {
  if (stated === undefined) return undefined

  const defaults = { replicas: 1, configs: {}, records: [] }
  const topics = Object.entries(stated.topics ?? {}).map(
    ([name, topic]) => [name, { ...defaults, ...topic }] as const,
  )
  return { ...stated, topics: Object.fromEntries(topics) }
}

async function runRoute(sample: Sample, command: string) {
  const ports: Record<string, number> = {}
  for (const name of PORT_VARIABLES) ports[name] = await findFreePort()
  const variables = Object.entries(ports).map(([name, port]) => `${name}=${port}\n`)
  const request: Partial<ProbeRequest> = {
    ports,
    sasl: sample['x-run']?.sasl,
    ...(sample['x-expect'] && { expected: expectedResult(sample)! }),
  }

  const project = await UserProject.shared()
  project.copy(CORPUS)
  project.write('.env', variables.join(''))
  project.write('request.json', request)

  await using run = project.start(`${INSTALL_PLUGIN}\ntimeout ${TIME_LIMIT_SECONDS} ${command}`)
  const exitCode = await run.exited
  const observation = existsSync(join(project.path, 'observation.json'))
    ? (JSON.parse(project.read('observation.json')) as Observation)
    : undefined
  const output = run.output.replaceAll(String(ports['KAFKA_PORT']), '${KAFKA_PORT}')

  return {
    outcome: { exitCode, result: observation?.result },
    details: observation?.details,
    output,
  }
}

async function runBothRoutes(file: string, sample: Sample, probe: string) {
  const [compose, containers] = await Promise.all([
    runRoute(sample, composeCommand(file, sample, probe)),
    runRoute(sample, containersCommand(file, sample, probe)),
  ])
  return { compose, containers }
}

/** Leaves out the two differences that docs/reference/docker-api.md states. */
function comparable(details: object | undefined, file: string): unknown {
  const source = readFileSync(join(ROOT, CORPUS, file), 'utf8')
  const replacesZooKeeper = /ZOOKEEPER_CONNECT/.test(source)
  const hasUnusedRegistry = /redpanda/.test(source) && !readSample(file)['x-expect']?.registry

  return JSON.parse(JSON.stringify(details ?? null), (name, value: unknown) => {
    if (hasUnusedRegistry && name === '_schemas') return undefined
    if (!replacesZooKeeper) return value
    if (name === 'process.roles' || name === 'sasl.mechanism.controller.protocol') return undefined
    return name === 'listener.security.protocol.map'
      ? String(value).replace(/,CONTROLLER:\w+/, '')
      : value
  })
}

it('states the result or the error of each file', () => {
  expect([...listFiles('x-expect'), ...listFiles('x-error')].toSorted()).toEqual(FILES.toSorted())
  expect(FILES.length).toBeGreaterThanOrEqual(30)
})

it.each(listFiles('x-expect'))('gives the stated result on both routes for %s', async (file) => {
  const sample = readSample(file)

  const { compose, containers } = await runBothRoutes(file, sample, PROBE)

  const expected = { exitCode: 0, result: expectedResult(sample) }
  for (const [route, { outcome, output }] of Object.entries({ compose, containers })) {
    expect.soft(outcome, `kafkette ${route} printed:\n${output}\n`).toEqual(expected)
  }
  expect(containers.outcome).toEqual(compose.outcome)
  expect(comparable(containers.details, file)).toEqual(comparable(compose.details, file))
})

it.each(listFiles('x-error'))('fails with the stated error on both routes for %s', async (file) => {
  const sample = readSample(file)

  const routes = await runBothRoutes(file, sample, 'true')

  for (const [route, { outcome, output }] of Object.entries(routes)) {
    expect
      .soft(outcome.exitCode, `kafkette ${route} printed:\n${output}\n`)
      .toBe(FAILURE_CODES[route])
    expect.soft(output, `kafkette ${route}`).toContain(sample['x-error'])
  }
})
