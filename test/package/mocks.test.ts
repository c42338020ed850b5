// Runs the fixture beside the real mocks and tracers that are pinned in mock-libraries/.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { installNpmPackages } from '../../fixture/launch/npm-packages.ts'
import { PATIENCE_MS } from '../support/eventually.ts'
import { CORE, coreIf } from '../support/tiers/core-tests.ts'
import { UserProject } from './support/user-project.ts'
import type { NodeMajor } from './support/workspace.ts'

const DIAGNOSIS = 'Kafkette diagnosis: no client connected'
const VITEST = `vitest run --testTimeout=${PATIENCE_MS}`
const COMMANDS = {
  'before the package': 'node --import ./install-mock.mjs',
  'after the package': 'node',
  'in every process': 'NODE_OPTIONS="--import ./install-mock.mjs" node',
}

let libraries: string
let serviceUrl: string
const proxied: string[] = []

// One server is both the connector's service and the proxy. It never opens a connection.
beforeAll(async () => {
  libraries = await installNpmPackages(join(import.meta.dirname, 'mock-libraries'))

  const server = createServer(({ url = '' }, response) => {
    if (URL.canParse(url)) proxied.push(new URL(url).origin)
    response.end('real')
  })
  server.on('connect', ({ url }, socket) => {
    proxied.push(`http://${url}`)
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    server.emit('connection', socket)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  serviceUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return () => server.close().closeAllConnections()
})

async function createProject(node: NodeMajor) {
  const project = await UserProject.shared(node)
  project.copy('test/package/programs/mocks')
  return project
}

function withMock(mock: string, command: string) {
  return `MOCK='${mock}' MOCK_LIBRARIES='${libraries}' SERVICE_URL=${serviceUrl} ${command}`
}

describe("only a user's connector is affected by", () => {
  const cases = [
    ['nock 15', 'in every process', 24, ''],
    ['nock 15', 'after the package', 22, '--tls'],
    ['nock 14', 'before the package', 24, '--tls'],
    ['msw 3', 'before the package', 26, '--tls'],
    ['msw 2', 'after the package', 22, ''],
    ['fetch, MockAgent and globalAgent', 'before the package', 26, ''],
  ] as const

  for (const [index, [mock, loaded, node, flags]] of cases.entries()) {
    it(`${mock}, loaded ${loaded} on Node ${node}`, coreIf(index === 0), async () => {
      const project = await createProject(node)
      const output = await project.run(withMock(mock, `${COMMANDS[loaded]} tour.mjs ${flags}`))

      expect(output).toBe('own traffic: []\nconnector: mocked []\n')
    })
  }

  it('OpenTelemetry', async () => {
    const project = await createProject(24)
    const command = `${COMMANDS['before the package']} tour.mjs`
    const output = await project.run(withMock('OpenTelemetry', command))

    expect(output).toBe('own traffic: []\nconnector: real [GET,tcp.connect]\n')
  })

  it('proxy variables', async () => {
    const project = await createProject(24)
    const names = ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY']
    const proxies = names.map((name) => `${name}=${serviceUrl}`).join(' ')
    await project.run(
      withMock('', `${proxies} no_proxy= NO_PROXY= NODE_USE_ENV_PROXY=1 node tour.mjs`),
    )

    expect(proxied).toEqual([serviceUrl])
  })
})

describe("a scenario's workload, dependency proxy and HTTP sink", () => {
  for (const [index, mock] of ['nock 15', 'nock 14', 'msw 3', 'OpenTelemetry'].entries()) {
    it(`bypass ${mock}`, coreIf(index === 0), async () => {
      const project = await createProject(24)

      expect(await project.run(withMock(mock, 'node scenario.mjs'))).toBe('own traffic: []\n')
    })
  }
})

describe('the hooks into test runners', () => {
  const FAILING_TEST = `
    import { startCluster } from 'kafkette'
    test('fails', async () => {
      await startCluster()
      throw new Error(['on', 'purpose'].join(' '))
    })`

  it.each([
    ['1', true],
    ['0', false],
  ])('serve a shared cluster under nock, with KAFKETTE_RUNNER_HOOKS=%s', async (value, isOn) => {
    const project = await createProject(24)
    project.write('vitest.config.mjs', "export default { test: { globalSetup: 'setup.mjs' } }")
    project.write(
      'setup.mjs',
      `import { globalCluster } from 'kafkette/vitest/setup'
      export default globalCluster({ registry: true })`,
    )
    const output = await project.run(
      withMock('nock 15', `KAFKETTE_RUNNER_HOOKS=${value} ${VITEST}`),
      1,
    )

    expect(output).toContain('schema registered')
    expect(output.includes(DIAGNOSIS)).toBe(isOn)
  })

  it("diagnose a test in vitest's vmThreads pool", CORE, async () => {
    const project = await UserProject.shared(24)
    project.write('a.test.mjs', FAILING_TEST)

    expect(await project.run(`${VITEST} --globals --pool vmThreads`, 1)).toContain(DIAGNOSIS)
  })

  it.each([
    ['node --test', 'a.test.mjs', `import { test } from 'node:test'\n${FAILING_TEST}`],
    [
      "jest --env kafkette/jest --transform '{}'",
      'a.test.js',
      "test('fails', () => { if (k) throw new Error(['on', 'purpose'].join(' ')) })",
    ],
  ])('can be turned off in %s', async (command, file, source) => {
    const project = await UserProject.shared(24)
    project.write(file, source)
    const output = await project.run(`KAFKETTE_RUNNER_HOOKS=0 ${command}`, 1)

    expect(output).toContain('on purpose')
    expect(output).not.toContain('Kafkette diagnosis')
  })
})
