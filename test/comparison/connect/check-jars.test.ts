// Runs `kafkette connect check` with Java plugins. They contact only the listener of this file.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { JarValidator } from '../../../fixture/connect/java/jar-validator.ts'
import { findJava, javaVersion } from '../../../fixture/launch/apache-kafka/requirements.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { compilePlugins } from '../../support/connect/java-plugin.ts'
import { check, transforms, type Settings } from '../../unit/connect/check/check-files.ts'
import { findKafka } from '../find-kafka.ts'

const SOURCE = join(import.meta.dirname, '../../support/connect/java/CheckedPlugins.java')
const PROBE = { name: 'probe', 'connector.class': 'example.CheckedPlugins$Probe', topics: 'orders' }
const SHORTEN = 'example.CheckedPlugins$Shorten'
const XML = 'example.CheckedPlugins$Xml'

const hasKafka = (await findKafka()) !== null
const hasGuard = hasKafka && javaVersion(findJava(process.env), process.env)! < 24

describe.skipIf(!hasKafka)('a check with jars', () => {
  let connections = 0
  const listener = createServer((socket) => {
    connections += 1
    socket.destroy()
  })
  let directory: string
  let target: string
  let guarded: JarValidator
  let open: JarValidator

  beforeAll(async () => {
    await once(listener.listen(0, '127.0.0.1'), 'listening')
    target = String((listener.address() as AddressInfo).port)
    directory = temporaryDirectory()

    const pluginPath = await compilePlugins(directory, SOURCE)
    guarded = await JarValidator.open({ pluginPath })
    open = await JarValidator.open({ pluginPath, allowsConnections: true, timeoutMs: 5000 })
  }, 120_000)

  afterAll(async () => {
    await Promise.all([guarded.stop(), open.stop()])
    listener.close()
    removeDirectory(directory)
  })

  async function expectResult(
    jars: JarValidator,
    settings: Settings,
    verdict: string,
    text: string,
  ): Promise<void> {
    const report = await check([{ ...PROBE, target, ...settings }], { jars })
    expect(report.connectors[0]?.findings.map(({ message }) => message).join('\n')).toContain(text)
    expect(report.verdict).toBe(verdict)
  }

  it.runIf(hasGuard).each<[Settings, string, string]>([
    [{ action: 'own name' }, 'passed', 'its record code was not run'],
    [{ action: 'socket' }, 'incomplete', 'tried to connect to 127.0.0.1:'],
    [{ action: 'channel' }, 'incomplete', 'tried to connect to 127.0.0.1:'],
    [{ action: 'thread' }, 'incomplete', 'tried to connect to 127.0.0.1:'],
    [{ action: 'lookup' }, 'incomplete', 'tried to look up localhost'],
    [{ action: 'process' }, 'incomplete', 'tried to run true'],
    [{ action: 'socket', length: '0' }, 'failed', 'configuration length'],
    [{ length: '${env:LENGTH}' }, 'incomplete', 'stopped at the unresolved length'],
    [{ action: 'exit' }, 'incomplete', 'the JVM exited'],
  ])('makes no connection without consent: %j', async (settings, verdict, text) => {
    await expectResult(guarded, settings, verdict, text)
    expect(connections).toBe(0)
  })

  it.runIf(!hasGuard)('runs no validator without consent if the JVM cannot block it', async () => {
    await expectResult(guarded, { action: 'socket' }, 'incomplete', 'cannot block that')
    await expectResult(guarded, { length: '0' }, 'failed', 'configuration length')
    expect(connections).toBe(0)
  })

  it.each<[Settings, string, string]>([
    [{ lenght: '2' }, 'failed', 'did you mean "length"'],
    [{ topics: '' }, 'failed', 'topics.regex'],
    [{ pin: 'canary-1234' }, 'failed', 'wrong: [hidden]'],
    [{ 'connector.class': 'example.CheckedPlugins$Prob' }, 'failed', 'did you mean'],
    [{ 'value.converter': SHORTEN }, 'failed', 'value.converter'],
    [{ 'value.converter': XML }, 'failed', 'no root element'],
    [{ 'header.converter': XML }, 'failed', 'header.converter'],
    [{ 'value.converter': XML, 'value.converter.root': 'a' }, 'passed', 'may read it'],
    [transforms({ a: { type: SHORTEN, length: '0' } }), 'failed', 'transforms.a.length'],
    [
      { predicates: 'p', 'predicates.p.type': SHORTEN, 'predicates.p.length': 'x' },
      'failed',
      'predicates.p.length',
    ],
    [{ action: 'socket', pin: '${env:PIN}' }, 'incomplete', 'could send the unresolved pin'],
  ])('validates every kind of plugin: %j', async (settings, verdict, text) => {
    await expectResult(open, settings, verdict, text)
  })

  it('connects with consent', async () => {
    await expectResult(open, { action: 'socket' }, 'passed', 'its record code was not run')
    await expect.poll(() => connections).toBe(1)
  })

  it('ends the JVM of a validator that hangs, and continues in a new one', async () => {
    const file = join(directory, 'pid')
    await expectResult(open, { action: 'hang', target: file }, 'incomplete', 'did not finish')

    expect(() => process.kill(Number(readFileSync(file, 'utf8')), 0)).toThrow('ESRCH')
    await expectResult(open, { length: '-1' }, 'failed', 'configuration length')
  })
})
