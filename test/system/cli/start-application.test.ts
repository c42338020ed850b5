// Programs find the cluster through the environment of a wrapped command, or through --json.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { startApplication } from '../../../cli/commands/start-application.ts'
import { findGroupMembers } from '../../../src/real/linux-processes.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { eventually } from '../../support/eventually.ts'
import { skipWithout } from '../../support/platform.ts'
import { isAlive, kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

describe('kafkette start -- command', () => {
  it('runs it with the address in its environment and exits with its exit code', async () => {
    const code = `
      const { KAFKA_BOOTSTRAP_SERVERS, KAFKA_BROKERS, KAFKETTE_CONTROL_URL } = process.env
      fetch(KAFKETTE_CONTROL_URL).then((answer) => answer.json()).then(({ bootstrapServers }) => {
        console.log(bootstrapServers === KAFKA_BOOTSTRAP_SERVERS && bootstrapServers === KAFKA_BROKERS)
        process.exitCode = 7
      })`
    await using cli = kafkette('start', '--control-port', '0', '--', process.execPath, '-e', code)
    expect(await cli.end()).toMatchObject({
      code: 7,
      stdout: 'true\n',
      stderr: expect.stringMatching(/^Kafkette diagnosis: /),
    })
  })

  it('diagnoses a failed command on standard error', async () => {
    const cases = join(import.meta.dirname, '../../runners/diagnosis/cases.cjs')
    const code = `
      const cluster = { bootstrapServers: process.env.KAFKA_BOOTSTRAP_SERVERS }
      require(process.argv[1]).fail(cluster, 'command').catch(() => process.exit(3))`
    await using cli = kafkette('start', '--', process.execPath, '-e', code, cases)
    expect(await cli.end()).toMatchObject({
      code: 3,
      stdout: '',
      stderr: expect.stringMatching(
        /^Kafkette diagnosis: the cluster saw .*\n {2}observed: .*topic-command/m,
      ),
    })
  })

  it('stops the command on a shutdown signal', async () => {
    const code = 'console.log(process.pid); setInterval(() => {}, 1000)'
    await using cli = kafkette('start', '--', process.execPath, '-e', code)
    const [, pid] = await cli.text(/^(\d+)\n/)
    cli.kill('SIGTERM')
    expect(await cli.end()).toMatchObject({ code: 143, stderr: '' })
    expect(isAlive(Number(pid))).toBe(false)
  })

  it.each(['SIGTERM', 'SIGKILL'] as const)(
    'stops the children of a shell on %s',
    async (signal) => {
      skipWithout('/proc')

      await using cli = kafkette(
        'start',
        '--',
        'sh',
        '-c',
        '(sleep 600 & echo $!); sleep 600 & echo $!; wait',
      )
      const pids = (await cli.text(/^(\d+)\n(\d+)\n/)).slice(1).map(Number)
      expect(findGroupMembers(pids)).toHaveLength(2)
      // The guard starts after the command, which may have printed its output by then.
      const commandOf = ({ pid }: { pid: number }) => readFileSync(`/proc/${pid}/cmdline`, 'utf8')
      await eventually(() =>
        expect(findGroupMembers([cli.pid]).map(commandOf).join()).toContain('kill -s KILL'),
      )
      cli.kill(signal)
      await expect.poll(() => findGroupMembers(pids), { timeout: 9000 }).toEqual([])
      await cli.end()
    },
  )

  it('kills a descendant that has left the group and ignores SIGTERM', async () => {
    skipWithout('/proc')

    const directory = temporaryDirectory()
    onTestFinished(() => removeDirectory(directory))
    const file = join(directory, 'pid')
    const stubborn = `trap "" TERM; echo $$ > "$FILE"; exec sleep 600`
    const { promise: requested, resolve } = Promise.withResolvers<string>()
    const stop = { requested }
    const command = ['sh', '-c', `setsid sh -c '${stubborn}' & wait`]
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    onTestFinished(() => write.mockRestore())

    const exitCode = startApplication(command, { FILE: file }, stop, 100)
    await eventually(() => expect(readFileSync(file, 'utf8')).toContain('\n'))
    resolve('SIGTERM')
    expect(await exitCode).toBe(143)
    expect(write).toHaveBeenCalledWith(expect.stringContaining('did not stop within 100 ms'))
    await expect.poll(() => findGroupMembers([Number(readFileSync(file, 'utf8'))])).toEqual([])
  })

  it('reports when there is no such command', async () => {
    const { code, stderr } = await kafkette('start', '--', 'no-such-program').end()
    expect(code).toBe(1)
    expect(stderr).toMatch(
      /^kafkette: cannot run no-such-program: not found on the PATH; .*"npx no-such-program"\n$/,
    )
  })
})

describe('kafkette start --json', () => {
  it('passes the URLs of the control API and Kafka Connect', async () => {
    await using cli = kafkette(
      'start',
      '-p',
      '0',
      '--json',
      '--control-port',
      '0',
      '--connect',
      '1',
    )
    const ready = JSON.parse((await cli.text(/^.*\n/))[0]) as Record<string, string>
    expect(ready['controlUrl']).toBe(`http://127.0.0.1:${ready['controlPort']}`)
    const brokers: unknown = await (await fetch(`${ready['controlUrl']}/brokers`)).json()
    expect(brokers).toMatchObject([{ id: 1, isRunning: true }])
    expect((await fetch(`${ready['connectUrl']}/connectors`)).status).toBe(200)
    cli.child.stdin.end()
    expect(await cli.end()).toMatchObject({ code: 0, stderr: '' })
  })
})

it('kafkette start --tls --user requires TLS and SASL, and serves the client configs', async () => {
  const options = ['--tls', '--user', 'alice:secret:s', '--control-port', '0', '--json']
  await using cli = kafkette('start', '-p', '0', ...options)
  const ready = JSON.parse((await cli.text(/^.*\n/))[0]) as Record<string, string>
  const answer = await fetch(`${ready['controlUrl']}/clients/kafkajs`)
  const config = (await answer.json()) as KafkaConfig
  const admin = new Kafka(config).admin()
  await admin.connect()
  expect(await admin.listTopics()).toEqual([])
  await admin.disconnect()
  expect((await fetch(`${ready['controlUrl']}/clients/jaav`)).status).toBe(400)
  cli.child.stdin.end()
  expect(await cli.end()).toMatchObject({ code: 0, stderr: '' })
  expect((await runKafkette('start', '--tls')).stderr).toContain('--tls requires --control-port')
})

it('kafkette start --advertised-host gives clients that name, and listens for all of them', async () => {
  await using cli = kafkette(
    'start',
    '-b',
    '2',
    '-p',
    '0',
    '--json',
    '--advertised-host',
    'localhost',
  )
  const ready = JSON.parse((await cli.text(/^.*\n/))[0]) as { bootstrapServers: string }
  expect(ready.bootstrapServers).toMatch(/^localhost:\d+,localhost:\d+$/)
  const admin = new Kafka({
    brokers: ready.bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
  }).admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 't', replicationFactor: 2 }] })
  const { brokers } = await admin.describeCluster()
  expect(brokers.map(({ host }) => host)).toEqual(['localhost', 'localhost'])
  await admin.disconnect()
})

describe('kafkette start --acls', () => {
  const acl = { user: 'shop', allow: ['DESCRIBE'], topic: 'orders' }
  function aclFile(text: string): string {
    const directory = temporaryDirectory()
    onTestFinished(() => removeDirectory(directory))
    writeFileSync(join(directory, 'acls.json'), text)
    return join(directory, 'acls.json')
  }

  it('enforces the file, and the control API explains and changes the ACLs', async () => {
    const file = aclFile(`\uFEFF${JSON.stringify([acl])} \r\n`)
    const users = ['--user', 'other:a', '--user', 'shop:b']
    await using cli = kafkette(
      'start',
      '-p',
      '0',
      '--json',
      '--control-port',
      '0',
      '--acls',
      file,
      ...users,
    )
    const { controlUrl } = JSON.parse((await cli.text(/^.*\n/))[0]) as Record<string, string>
    const call = async (path: string, body?: object): Promise<unknown> => {
      const init = {
        method: 'POST',
        body: JSON.stringify(body),
        headers: { 'content-type': 'application/json' },
      }
      return (await fetch(`${controlUrl}${path}`, body === undefined ? {} : init)).json()
    }
    const config = (await call('/clients/kafkajs?user=shop')) as KafkaConfig
    const admin = new Kafka({ ...config, logLevel: logLevel.NOTHING }).admin()
    const create = () =>
      admin.createTopics({ topics: [{ topic: 'orders' }], waitForLeaders: false })
    await expect(create()).rejects.toThrow('Topic creation errors')
    expect(await call('/acls/denials')).toMatchObject([
      { principal: 'User:shop', operation: 'CREATE' },
    ])
    const acls = await call('/acls/needed?user=shop')
    await call('/acls/add', { acls })
    expect(await create()).toBe(true)
    await admin.disconnect()
    await call('/acls/remove', { acls })
    expect(await call('/acls')).toEqual([acl])
  })

  it.each([
    ['[{', 'JSON'],
    ['{}', 'expected an array'],
    ['[{ "user": "shop", "allow": "Read", "topic": "orders" }]', 'ACL 1 has the unknown operation'],
  ])('rejects the file %s', async (text, message) => {
    const file = aclFile(text)
    const { code, stderr } = await runKafkette('start', '-p', '0', '--acls', file)
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
    expect(stderr).toContain(file)
  })
})
