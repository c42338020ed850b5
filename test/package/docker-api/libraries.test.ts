// Runs the suites in suites/ with the installed `kafkette containers`. Each uses a Testcontainers
// library and a Kafka client as a user's tests would. Needs Java 25, Maven, Python, Go 1.27 and
// Rust 1.100.
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { installNpmPackages } from '../../../fixture/launch/npm-packages.ts'
import { cacheDirectory } from '../../../src/real/data-directory.ts'
import { TEST_CERTIFICATE, TEST_KEY, TEST_STORE } from '../../support/ports/test-certificate.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { UserProject } from '../support/user-project.ts'
import { INSTALL_PLUGIN } from './support/compose-plugin.ts'

const SUITES = 'test/package/docker-api/suites'

let project: UserProject

beforeAll(async () => {
  project = await UserProject.shared(24)
  project.copy(SUITES)
  project.write('secrets/certificate.pem', TEST_CERTIFICATE)
  project.write('secrets/key.pem', TEST_KEY)
  writeFileSync(join(project.path, 'secrets/store.p12'), Buffer.from(TEST_STORE, 'base64'))
})

/** The libraries read and write their settings in the home directory. */
function runSuite(command: string, expectedCode = 0): Promise<string> {
  return runWithoutIgnored(`HOME="$PWD" kafkette containers -- ${command}`, expectedCode)
}

/** The parameters that a library sends by default must not cause a warning. */
async function runWithoutIgnored(script: string, expectedCode = 0): Promise<string> {
  const output = await project.run(script, expectedCode)
  expect(output).not.toMatch(/^(GET|POST|PUT|DELETE) \/.*warning: /m)
  return output
}

describe('Testcontainers for Java', () => {
  /** Maven needs the real home directory for its repository. The POM moves that of the tests. */
  async function runTest(method: string, setup = ''): Promise<string> {
    return runWithoutIgnored(`${setup}
      export MAVEN_OPTS=-XX:TieredStopAtLevel=1
      kafkette containers -- mvn -B -f java test -Dtest=SuiteTest#${method}`)
  }

  const PASSED = 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0'

  it('runs apache/kafka', CORE, async () => {
    expect(await runTest('apache')).toContain(PASSED)
  })

  it("runs Confluent's image with an additional listener", async () => {
    expect(await runTest('confluent')).toContain(PASSED)
  })

  it("runs Confluent's image in ZooKeeper mode", async () => {
    expect(await runTest('zooKeeperMode')).toContain(PASSED)
  })

  it('runs a ComposeContainer with an exposed service', async () => {
    expect(await runTest('compose', INSTALL_PLUGIN)).toContain(PASSED)
  })
})

describe('Testcontainers for Python', () => {
  beforeAll(async () => {
    await project.run(`
      python3 -m pip install --quiet --no-compile --no-deps --target python/libraries \\
        --requirement python/requirements.txt`)
  })

  function runTest(method: string, expectedCode = 0): Promise<string> {
    const command = `python3 -m unittest suite.Suite.${method}`
    return runSuite(`env PYTHONPATH=python:python/libraries ${command}`, expectedCode)
  }

  const PASSED = /^Ran 1 test in .*\n\nOK$/m

  it("runs Confluent's image in ZooKeeper mode", CORE, async () => {
    expect(await runTest('test_zookeeper_mode')).toMatch(PASSED)
  })

  it("runs Confluent's image in KRaft mode", async () => {
    expect(await runTest('test_kraft')).toMatch(PASSED)
  })

  it('runs Redpanda', async () => {
    expect(await runTest('test_redpanda')).toMatch(PASSED)
  })

  it('fails the command if the suite ignores a rejected image', async () => {
    const output = await runTest('test_other_image', 1)

    expect(output).toMatch(PASSED)
    expect(output).toContain('postgres:17')
  })

  it("passes the same tests with the real KafkaContainer and with Kafkette's", async () => {
    const command = (module: string): string =>
      `env PYTHONPATH=python:python/libraries:src CLASS_MODULE=${module} python3 -m unittest kafka_class`
    project.copy('bindings/python/src', 'src')

    expect(await runSuite(command('testcontainers.community.kafka'))).toMatch(/^OK$/m)
    expect(
      await project.run(`KAFKETTE_EXECUTABLE=kafkette ${command('kafkette.testcontainers')}`),
    ).toMatch(/^OK$/m)
  })
})

describe('Testcontainers for Node', () => {
  beforeAll(async () => {
    const prefix = await installNpmPackages(join(import.meta.dirname, 'suites/node'))
    symlinkSync(join(prefix, 'node_modules'), join(project.path, 'node/node_modules'))
  })

  function runTest(name: string): Promise<string> {
    return runSuite(`node --test-reporter=tap --test-name-pattern='^${name}$' node/suite.mjs`)
  }

  const PASSED = /^# pass 1$/m

  it("runs Confluent's image", CORE, async () => {
    expect(await runTest('module')).toMatch(PASSED)
  })

  it('runs a generic broker and a schema registry on a network', async () => {
    expect(await runTest('registry')).toMatch(PASSED)
  })

  it("passes the same tests with the real KafkaContainer and with Kafkette's", async () => {
    const command = (module: string): string =>
      `env CLASS_MODULE=${module} node --test-reporter=tap node/kafka-class.mjs`

    expect(await runSuite(command('@testcontainers/kafka'))).toMatch(/^# pass 3$/m)
    expect(await project.run(command('kafkette/testcontainers'))).toMatch(/^# pass 3$/m)
  })
})

describe('Testcontainers for Go', () => {
  beforeAll(async () => {
    // Optimizing the library's dependencies would take longer than the tests.
    await project.run(`
      export GOGC=400
      go test -C go -c -o suite -vet=off -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w'`)
  })

  function runTest(name: string): Promise<string> {
    return runSuite(`go/suite -test.v -test.run '^${name}$'`)
  }

  it('runs confluent-local', CORE, async () => {
    expect(await runTest('TestModule')).toContain('--- PASS: TestModule')
  })

  it('runs Redpanda', async () => {
    expect(await runTest('TestRedpanda')).toContain('--- PASS: TestRedpanda')
  })

  it('pauses a broker', async () => {
    expect(await runTest('TestPause')).toContain('--- PASS: TestPause')
  })
})

describe('Testcontainers for Rust', () => {
  // The library's dependencies take minutes to compile, so their build outlasts the project.
  const target = join(cacheDirectory(), 'testcontainers-rust')
  // On a machine without Rust, CI installs conda-forge's, which may be some releases behind.
  const cargo = `cargo test --locked --ignore-rust-version --manifest-path rust/Cargo.toml --target-dir '${target}'`

  beforeAll(async () => {
    await project.run(`${cargo} --quiet --no-run`)
  })

  it.each([
    ["Confluent's image in ZooKeeper mode", 'confluent'],
    ['apache/kafka-native', 'apache_native'],
    ['apache/kafka', 'apache_jvm'],
  ])('runs %s', async (_, name) => {
    // Cargo needs the real home directory for its toolchain.
    const output = await runWithoutIgnored(`kafkette containers -- ${cargo} -- --exact ${name}`)

    expect(output).toContain('test result: ok. 1 passed')
  })
})
