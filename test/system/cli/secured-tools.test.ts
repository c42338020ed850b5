// Commands that create their own clients reach a cluster that requires mutual TLS and SASL.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { writeProperties } from '../../../fixture/launch/process/properties.ts'
import { startCluster } from '../../../fixture/index.ts'
import { jaasLine, saslProperties } from '../../support/client/sasl-properties.ts'
import { eventually } from '../../support/eventually.ts'
import { kafkette, kafketteWith, type CliProcess } from '../../support/process/cli-process.ts'
import { wordsOf } from '../../support/process/command-words.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

let run: (config: 'valid' | 'wrong' | 'untrusting', line: string) => CliProcess

beforeAll(async () => {
  const security = { tls: 'mutual', users: { alice: 'hunter2' } } as const
  const k = await startCluster({ brokers: 1, security, topics: { t: {} } })
  await k.produce('t', [{ value: 'hello' }])
  const folder = new ServerFolder()
  const valid = Object.fromEntries(
    Object.entries(k.clientConfig('java')).map(([name, value]) => [
      name,
      value.replaceAll(/\s+/g, ' '),
    ]),
  )
  const jaas = valid['sasl.jaas.config']?.replace('hunter2', 'x') ?? ''
  const configs = {
    valid,
    wrong: { ...valid, 'sasl.jaas.config': jaas },
    untrusting: { ...valid, 'ssl.truststore.certificates': '' },
  }
  run = (config, line) => {
    const file = writeProperties(join(folder.path, config), configs[config])
    return kafkette(
      ...wordsOf(line),
      '--bootstrap-server',
      k.bootstrapServers,
      '--command-config',
      file,
    )
  }
  return async () => {
    await k.stop()
    folder[Symbol.dispose]()
  }
})

describe('with a JAAS file in KAFKA_OPTS', () => {
  it.each([
    ['PLAIN', 'username=alice password=hunter2'],
    ['SCRAM-SHA-256', 'username=alice password=hunter2'],
    ['OAUTHBEARER', 'unsecuredLoginStringClaim_sub=alice'],
  ] as const)(
    'topics logs in with %s, unless sasl.jaas.config is set',
    async (mechanism, options) => {
      const security = { users: { alice: 'hunter2' }, mechanisms: [mechanism] }
      await using k = await startCluster({ brokers: 1, security, topics: { t: {} } })
      using folder = new ServerFolder()
      const list = (entry: string, login: string) => {
        const jaas = join(folder.path, 'jaas')
        writeFileSync(jaas, `\uFEFF${entry} {\r\n  ${jaasLine(mechanism, options)} \r\n};\r\n`)
        const config = { ...saslProperties(mechanism), 'sasl.jaas.config': login }
        const file = writeProperties(join(folder.path, 'client'), config)
        const env = { KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}` }
        const flags = ['--bootstrap-server', k.bootstrapServers, '--command-config', file]
        return kafketteWith(env, 'topics', '--list', ...flags).end()
      }

      expect(await list('KafkaClient', '')).toMatchObject({ code: 0, stdout: 't\n' })
      expect(await list('Other', jaasLine(mechanism, options))).toMatchObject({ code: 0 })
      expect((await list('Other', '')).stderr).toContain('has no KafkaClient section')
    },
  )
})

describe('with --command-config', () => {
  it('console-consumer reads records', async () => {
    const line = 'console-consumer --topic t --partition 0 --offset 0 --max-messages 1'
    expect(await run('valid', line).end()).toMatchObject({ code: 0, stdout: 'hello\n' })
  })

  it("topics reports a TLS failure with Kafka's exception, without retrying", async () => {
    const { code, stdout, stderr } = await run('untrusting', 'topics --list').end()
    expect(code).toBe(1)
    expect(stdout + stderr).toContain('SSL handshake failed')
    expect(stderr).not.toContain('trying again')
  })

  it('lag-monitor becomes ready, or exits if its password is wrong', async () => {
    const rejected = await run('wrong', 'lag-monitor --port 0').end()
    expect(rejected.code).not.toBe(0)
    expect(rejected.stderr).toContain('Invalid username or password')
    await using monitor = run('valid', 'lag-monitor --port 0')
    const [, url] = await monitor.text(/metrics +(\S+)\/metrics/)
    await eventually(async () => {
      expect(await (await fetch(`${url}/v3/kafka/local/topic`)).json()).toMatchObject({
        topics: ['t'],
      })
    })
  })

  it('bench produces and fetches, and keeps the password out of its report', async () => {
    const line =
      'bench latency --duration 100ms --warm-up 0 --runs 1 --connections 1 --partitions 1 --json'
    const { code, stdout, stderr } = await run('valid', line).end()
    expect({ code, stderr }).toMatchObject({ code: 0 })
    expect(JSON.parse(stdout)).toMatchObject({ benchmark: 'latency' })
    expect(stdout + stderr).not.toContain('hunter2')
  })
})
