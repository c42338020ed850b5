// `kafkette containers` and `kafkette compose exec`, as processes.
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { kraftService, projectFolder } from '../../support/compose/project-folder.ts'
import { kafkette } from '../../support/process/cli-process.ts'

const CREATE_DATABASE = `
  const socketPath = process.env.DOCKER_HOST.replace(/^unix:..|^npipe:../, '')
  require('node:http').request({ socketPath, method: 'POST', path: '/containers/create', agent: false })
    .end('{"Image":"postgres:16"}')`

it('fails a command that passes although its container was rejected', async () => {
  const { code, stderr } = await kafkette(
    'containers',
    '--',
    process.execPath,
    '-e',
    CREATE_DATABASE,
  ).exited

  expect(code).toBe(1)
  expect(stderr).toMatch(/the command passed, but .*\n {2}postgres:16: /)
})

it('keeps the exit code of a command, and warns if it created no container', async () => {
  const { code, stderr } = await kafkette(
    'containers',
    '--',
    process.execPath,
    '-e',
    'process.exit(3)',
  ).exited

  expect(code).toBe(3)
  expect(stderr).toContain('created no container')
})

describe('a command that fails after following a log', () => {
  const WAITED =
    /^Kafkette diagnosis: .* log of apache\/kafka:4.0.0, .* may have waited for a line/m

  async function diagnose(args: readonly string[], port: number, step: string): Promise<string> {
    const program = join(import.meta.dirname, 'programs/follow-log.ts')
    const { code, stderr } = await kafkette(
      ...args,
      '--',
      process.execPath,
      program,
      String(port),
      step,
    ).exited

    expect(code).toBe(3)
    return stderr
  }

  it.each([
    ['probe', WAITED],
    ['connect', /^Kafkette diagnosis: nothing points at Kafka/m],
  ])('and then a %s of the published port gets %s', async (step, diagnosis) => {
    expect(await diagnose(['containers'], await findFreePort(), step)).toMatch(diagnosis)
  })

  it('of a Compose service may have waited for a line', async () => {
    const port = await findFreePort()
    const kafka = kraftService(port, {}, { container_name: 'kafka' })
    const file = join(projectFolder({ 'compose.yaml': { services: { kafka } } }), 'compose.yaml')

    expect(await diagnose(['compose', '-f', file, '--docker-api'], port, 'adopt')).toMatch(WAITED)
  })
})

it('runs a command in a service of a project, while that is running', async () => {
  const folder = projectFolder({
    'compose.yaml': { services: { kafka: kraftService(await findFreePort()) } },
  })
  const file = ['compose', '-f', join(folder, 'compose.yaml')]
  const exec = (...words: string[]) => kafkette(...file, 'exec', '--no-input', ...words).exited
  const project = kafkette(...file, '--json')
  onTestFinished(() => project.stop())
  await project.text(/.*\n/)

  const script = 'kafka-topics --bootstrap-server kafka:19092 --create --topic $TOPIC; exit 3'
  expect(await exec('-e', 'TOPIC=orders', 'kafka', 'sh', '-c', script)).toMatchObject({
    code: 3,
    stdout: 'Created topic orders.\n',
  })
  expect(await exec('kafak', 'ls')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('services are kafka'),
  })

  await project.stop()
  expect(await exec('kafka', 'ls')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('not running'),
  })
})
