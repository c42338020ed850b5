import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { ROOT } from '../../tools/build/manifest.ts'
import { readSbom } from '../../tools/build/sbom.ts'
import { checkBinaries } from '../../tools/standalone/binaries.ts'
import { HOST_TARGET, TARGETS } from '../../tools/standalone/targets.ts'
import { diskUsageBytes } from './support/disk-usage.ts'
import { copyStandalone, pathWithoutNode } from './support/standalone.ts'
import { UserProject } from './support/user-project.ts'

const START = 'kafkette start --port 0 --control-port 0'

let project: UserProject
/** A copy of the build, in a path with spaces. */
let directory: string
let path: string

/** The `kafkette` on this PATH is a chain of two symlinks. */
const run = (script: string) =>
  project.run(`export PATH='${project.path}/bin:${path}'; unset NODE_COMPILE_CACHE\n${script}`)

beforeAll(async () => {
  project = await UserProject.empty()
  directory = await copyStandalone(join(project.path, 'my tools/kafkette (1)'))
  path = await pathWithoutNode()
  project.copy('test/package/programs')
  await project.run(`rm package.json; mkdir bin
    ln -s '${directory}/kafkette' link
    ln -s ../link bin/kafkette`)
})

describe('the self-contained build', () => {
  it('uses its shipped code cache, so the first run writes none', async () => {
    const written = join(directory, 'package/node_modules/.cache')
    await run(`${START} -- true`)
    await run(`${START} --isolation process -- true`)
    expect(globSync('**', { cwd: written })).toEqual([])
    // A cache is written if the shipped one is unusable, which shows that the check above can fail.
    await run(`NODE_OPTIONS=--jitless ${START} -- true`)
    expect(globSync('**', { cwd: written })).not.toEqual([])
  })

  it('runs a command, and keeps its own Node off the PATH', async () => {
    const output = await run(`${START} -- sh -c 'command -v node || echo "no node: $0"' 'a  b'`)
    expect(output).toMatch(/^no node: a {2}b$/m)
    expect(await run(`cd bin; env PATH=/nonexistent /bin/sh kafkette docs tutorial`)).toMatch(/^# /)
  })

  it('passes the tests of the npm package', async () => {
    const user = await UserProject.empty()
    user.copy('test/package/programs')
    const output = await user.run(`export PATH='${path}'
      mkdir node_modules; ln -s '${directory}/package' node_modules/kafkette
      '${directory}/node' --test --test-reporter=tap features.mjs libraries.mjs`)
    expect(output).toMatch(/^# pass [1-9]/m)
  })

  it('serves the dashboard and the registry, and loads a plugin into a thread', async () => {
    project.write('cluster.json', {
      connect: { properties: { 'plugin.path': 'greeter-plugin.mjs' } },
      topics: { greetings: {} },
    })
    const config = {
      'connector.class': 'example.Greeter',
      'task.isolation': 'thread',
      topic: 'greetings',
    }
    project.write('greeter.json', config)
    project.write(
      'requests.sh',
      `curl -sS "$KAFKETTE_DASHBOARD_URL" | grep -o '<title>'
      curl -sS "$SCHEMA_REGISTRY_URL/config"
      curl -sS -X PUT --json @greeter.json "$KAFKA_CONNECT_URL/connectors/greeter/config"
      curl -sS "$KAFKETTE_CONTROL_URL/topics/greetings/records?count=1"`,
    )
    const output = await run(`${START} -c cluster.json --dashboard --registry -- sh -e requests.sh`)
    expect(output).toMatch(/<title>[^]*BACKWARD[^]*hello/)
  })

  it('runs scenarios with its own kafkajs, on real and on simulated ports', async () => {
    const source = readFileSync(
      join(ROOT, 'scenarios/catalogue/replication/failover.scenario.ts'),
      'utf8',
    )
    project.write('my.scenario.ts', source.replace('../../chaos/index.ts', 'kafkette/scenario'))
    for (const scenario of ['./my.scenario.ts', 'kafkajs-in-the-box --mode sim --seed 2']) {
      expect(await run(`kafkette scenario ${scenario}`)).toMatch(/^verdict: pass$/m)
    }
  })

  it("packs a teacher's lesson into a page", async () => {
    project.copy('examples/lesson')
    await run('kafkette demo ./adding-partitions.ts --html class.html')
    expect(project.read('class.html')).toContain('"startLesson":"adding-partitions"')
  })

  it('includes pg and mysql2', async () => {
    project.write(
      'drivers.cjs',
      `const load = require('node:module').createRequire(process.argv[2])
      console.log(typeof load('pg').Client, typeof load('mysql2').createConnection)`,
    )
    const main = join(directory, 'package/dist/cli/main.js')
    expect(await run(`'${directory}/node' drivers.cjs '${main}'`)).toBe('function function\n')
  })

  it('has the license of Node and of each library', () => {
    const notices = readFileSync(join(directory, 'THIRD-PARTY-NOTICES.txt'), 'utf8')
    for (const text of ['Node.js is licensed', 'OpenLDAP', '\nfastify ', '\nlmdb ', '\npg ']) {
      expect(notices).toContain(text)
    }
  })

  it('lists Node, the addons, the drivers and the bundled libraries in its SBOM', () => {
    const expected = ['Node.js', `@lmdb/lmdb-${HOST_TARGET}`, 'pg-protocol', 'mysql2', 'fastify']
    expect(readSbom(directory).map(({ name }) => name)).toEqual(expect.arrayContaining(expected))
  })

  it('stays quick to unpack', async () => {
    const root = await copyStandalone(join(project.path, 'unused'))
    // The bindings unpack the build on first use. Node, at about 120 MB, should dominate that wait.
    expect(diskUsageBytes(join(root, 'package'))).toBeLessThan(60e6)
  })

  it('fails the binary check of every other target', () => {
    for (const target of TARGETS.filter(({ name, os }) => name !== HOST_TARGET && os !== 'win32')) {
      expect(() => checkBinaries(directory, target)).toThrow(`is for ${HOST_TARGET}, not for`)
    }
  })
})
