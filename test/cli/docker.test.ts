// Runs the Dockerfile's entry point and health check without a Docker engine.
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { findFreePort } from '../../src/real/free-port.ts'
import { CliProcess, MAIN } from '../support/process/cli-process.ts'
import { eventually } from '../support/eventually.ts'
import { CLUSTER_ID, ServerFolder } from '../support/process/server-files.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const freePort = (): Promise<number> => findFreePort('127.0.0.1')

function run(instruction: string, env: NodeJS.ProcessEnv, ...args: string[]): CliProcess {
  const pattern = new RegExp(`^${instruction} .*"/opt/kafkette/(.+)"`, 'm')
  const script = pattern.exec(readFileSync(join(ROOT, 'Dockerfile'), 'utf8'))![1]!
  return new CliProcess(join(ROOT, 'docker', script), args, env)
}

async function containerEnv({ path }: ServerFolder): Promise<NodeJS.ProcessEnv> {
  writeFileSync(join(path, 'kafkette'), `#!/bin/sh\nexec node "${MAIN}" "$@"\n`, { mode: 0o755 })
  return {
    PATH: `${path}:${dirname(process.execPath)}:${process.env['PATH']}`,
    TMPDIR: path,
    KAFKETTE_CONTROL_PORT: String(await freePort()),
  }
}

describe.skipIf(process.platform === 'win32')('the image', () => {
  it('passes flags and variables to start, and prints the bind addresses', async () => {
    using folder = new ServerFolder()
    const env = { ...(await containerEnv(folder)), CLUSTER_ID, KAFKA_NUM_PARTITIONS: '5' }
    const port = await freePort()
    await using image = run('ENTRYPOINT', env, '--port', '0', '--connect-port', String(port))
    await image.text(/Ctrl-C/)
    expect(image.stdout).toContain(`cluster ${CLUSTER_ID}`)
    expect(image.stdout).toContain(`Connect at http://127.0.0.1:${port} (listening on 0.0.0.0)`)
    expect(image.stdout).toMatch(/control API at \S+ \(listening on 0\.0\.0\.0\)/)
    expect(image.stdout).toContain('from KAFKA_* variables: num.partitions')
    expect((await run('HEALTHCHECK', env).end()).code).toBe(0)
    image.kill('SIGTERM')
    expect((await image.end()).code).toBe(0)
  })

  it('runs a controller and a broker from the variables of apache/kafka', async () => {
    using first = new ServerFolder()
    using second = new ServerFolder()
    const [quorum, port] = [await freePort(), await freePort()]
    const common = {
      KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: `1@localhost:${quorum}`,
      KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: '100',
      KAFKA_NUM_PARTITIONS: '5',
    }
    const env = {
      ...common,
      ...(await containerEnv(second)),
      KAFKA_NODE_ID: '2',
      KAFKA_PROCESS_ROLES: 'broker',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://localhost:${port}`,
      KAFKA_LOG_DIRS: join(second.path, 'data'),
    }
    await using broker = run('ENTRYPOINT', env)
    expect((await run('HEALTHCHECK', env).end()).code).toBe(1)
    await using controller = run('ENTRYPOINT', {
      ...common,
      ...(await containerEnv(first)),
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_LISTENERS: `CONTROLLER://:${quorum}`,
      KAFKA_LOG_DIRS: join(first.path, 'data'),
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'INFO',
    })
    await Promise.all([controller.text(/^ready/), broker.text(/^ready/)])
    expect((await run('HEALTHCHECK', env).end()).code).toBe(0)

    const topics = join(second.path, 'kafka-topics.sh')
    symlinkSync(join(ROOT, 'docker/kafka-tool.sh'), topics)
    const args = ['--bootstrap-server', `localhost:${port}`, '--create', '--topic', 'orders']
    expect((await new CliProcess(topics, args, env).end()).stdout).toBe('Created topic orders.\n')
    await controller.text(/Topic created topic=orders/, 'stderr')
    await eventually(() => expect(readdirSync(env.KAFKA_LOG_DIRS)).toContain('orders-4'))
  })
})
