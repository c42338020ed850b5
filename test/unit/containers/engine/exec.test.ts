import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ContainerLog } from '../../../../containers/engine/container-log.ts'
import type { Container, HealthCheck } from '../../../../containers/engine/container.ts'
import type { Engine } from '../../../../containers/engine/engine.ts'
import { exec, watchHealth, type ExecRequest } from '../../../../containers/engine/exec.ts'
import { offlineEngine } from '../../../support/compose/docker-client.ts'
import { kraftService } from '../../../support/compose/project-folder.ts'
import { addContainer, optionsOf, plainProject } from './plain-containers.ts'

async function run(
  container: Container,
  engine: Engine,
  script: string,
  more: Partial<ExecRequest> = {},
) {
  let output = ''
  const exitCode = await exec(container, engine, {
    words: ['sh', '-c', script],
    write: ({ stdout = '', stderr = '' }) => (output += `${String(stdout)}${stderr}`),
    ...more,
  })
  return { exitCode, output }
}

async function startTools() {
  const { engine, printed } = offlineEngine()
  const container = addContainer(engine, optionsOf('tools', { environment: { TOPIC: 'orders' } }))
  await container.start()

  const execute = (script: string, more?: Partial<ExecRequest>) =>
    run(container, engine, script, more)
  return { engine, printed, container, execute }
}

describe('an exec', () => {
  it("has its own input, variables and directory, beside the container's variables", async () => {
    const { execute } = await startTools()
    const more = { stdin: Buffer.from('in\n'), env: { GROUP: 'billing' }, cwd: '/tmp' }

    expect(await execute('cat; echo $TOPIC $GROUP $PWD; exit 3', more)).toEqual({
      exitCode: 3,
      output: 'in\norders billing /tmp\n',
    })
  })

  it("knows the container's host name and address", async () => {
    const { execute } = await startTools()

    expect((await execute('hostname; hostname -i')).output).toBe('tools\n192.0.2.2\n')
  })

  it('cannot start a server', async () => {
    const { execute } = await startTools()

    expect(await execute('/etc/confluent/docker/run')).toEqual({
      exitCode: 125,
      output: expect.stringContaining('exec cannot start a server'),
    })
  })

  it('that did not finish fails the command only if ACLs may be missing', async () => {
    const { engine, printed, execute } = await startTools()

    expect(await execute('java -version')).toMatchObject({ exitCode: 125 })
    expect(printed.at(-1)).toMatch(/^warning: .*java/)
    expect(engine.rejections.size).toBe(0)

    await execute('kafka-acls --add --deny-principal "User:$(python3 name.py)" --topic pay')
    expect([...engine.rejections]).toEqual([
      expect.stringContaining('ACLs or users may be missing'),
    ])
  })

  it.each([
    ['sleep infinity', 'container'],
    ['sleep infinity', 'client'],
    ['sleep 600', 'container'],
    ['sleep 600', 'client'],
  ])('blocks in "%s" until its %s ends', async (script, ended) => {
    const { container, execute } = await startTools()
    const client = new AbortController()
    const blocked = execute(script, { signal: client.signal })

    // The shells take turns, so the first one has reached its sleep when this one ends.
    const longer = execute('hostname; hostname; hostname')
    expect((await Promise.race([blocked, longer])).exitCode).toBe(0)

    if (ended === 'client') client.abort()
    else await container.stop(0)
    expect((await blocked).exitCode).toBe(137)
  })

  it('finds a published port in /proc/net/tcp only while a server listens on it', async () => {
    const { engine } = offlineEngine()
    const project = await plainProject({
      kafka: kraftService(9092, {}, { ports: ['9092:9092', '9999:9999'] }),
    })
    await engine.adopt(project, () => new ContainerLog())
    const readPorts = async () =>
      (await run(engine.find('shop-kafka-1'), engine, 'cat /proc/net/tcp')).output.match(
        /(?<=\d: 0{8}:)\w+/g,
      )

    expect(await readPorts()).toEqual(['2384'])

    project.running.clear()
    expect(await readPorts()).toBeNull()
  })
})

describe('a health check', () => {
  const TIMING = { intervalMs: 1000, timeoutMs: 60_000, startPeriodMs: 0, retries: 3 }

  /** Runs one check for each exit code on a virtual clock. Returns the state and the time after each. */
  async function check(
    exitCodes: readonly number[],
    timing: Partial<HealthCheck> = {},
    hasServer = false,
  ): Promise<string[]> {
    const { engine } = offlineEngine()
    const container = addContainer(engine, optionsOf('kafka', { healthCheck: ['probe'] }))
    const remaining = [...exitCodes]
    const probe = async () => ({ exitCode: remaining.shift() })
    Object.assign(engine.options, { programs: async () => ({ probe }) })
    await container.start()
    if (hasServer) container.attach(await plainProject({ kafka: kraftService(9092) }))

    const states: string[] = []
    let nowMs = 0
    onTestFinished(() => {
      vi.restoreAllMocks()
      syncBuiltinESMExports()
    })
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
    vi.spyOn(timers, 'setTimeout').mockImplementation(async (delayMs = 0) => {
      states.push(`${container.health} at ${nowMs}`)
      nowMs += delayMs
      if (remaining.length === 0) await container.stop(0)
    })
    syncBuiltinESMExports()

    await watchHealth(container, engine, { ...TIMING, ...timing })
    return states.slice(1)
  }

  it('runs every 100 ms until it has passed, and then at its interval', async () => {
    expect(await check([1, 0, 0])).toEqual(['starting at 100', 'healthy at 200', 'healthy at 1200'])
  })

  it('fails a container that has not passed within the start period and its retries', async () => {
    const states = await check([1, 1, 1], { intervalMs: 50, startPeriodMs: 100, retries: 1 })

    expect(states).toEqual(['starting at 50', 'starting at 100', 'unhealthy at 150'])
  })

  it('fails a healthy container after its retries, until it passes again', async () => {
    const states = await check([0, 1, 1, 0], { startPeriodMs: 60_000, retries: 2 })

    expect(states).toEqual([
      'healthy at 100',
      'healthy at 1100',
      'unhealthy at 2100',
      'healthy at 3100',
    ])
  })

  it('that cannot run passes for a ready server', async () => {
    expect(await check([125], {}, true)).toEqual(['healthy at 100'])
  })

  it('that cannot run fails any other container at once', async () => {
    expect(await check([125])).toEqual(['unhealthy at 100'])
  })
})
