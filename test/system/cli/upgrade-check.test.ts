import { expect, it } from 'vitest'
import { kafkette } from '../../support/process/cli-process.ts'

const CHECK = ['start', '--protocol', '3.9', '--upgrade-check']

/** A command that sends an empty DeleteTopics request on two connections. Kafka 4 has no v0. */
function client(version: number, exitCode = 0): string[] {
  const code = `
    const [host, port] = process.env.KAFKA_BOOTSTRAP_SERVERS.split(':')
    for (const socket of [net.connect(port, host), net.connect(port, host)]) {
      socket.write(Buffer.from('000000130014000${version}000000010001610000000000001000', 'hex'))
      socket.on('data', () => socket.end())
    }
    console.log('from the command')
    process.exitCode = ${exitCode}`
  return ['--', process.execPath, '-e', code]
}

it('exits with 1 and names the client and the request', async () => {
  await using cli = kafkette(...CHECK, ...client(0))
  const { code, stdout } = await cli.end()

  expect(stdout).toMatch(/breaks: DeleteTopics v0.*client: "a".*remedy: .*FAIL/s)
  expect(code).toBe(1)
})

it.each([
  ['pass', 0, client(1)],
  ['inconclusive', 7, client(1, 7)],
  ['inconclusive', 2, ['--', process.execPath, '-v']],
])('prints only JSON, with the verdict %s and exit code %i', async (verdict, exitCode, command) => {
  await using cli = kafkette(...CHECK, '--json', ...command)
  const { code, stdout } = await cli.end()

  expect(JSON.parse(stdout)).toMatchObject({ verdict, release: '3.9' })
  expect(code).toBe(exitCode)
})

it('does not run the command without an older release', async () => {
  await using cli = kafkette('start', '--upgrade-check', ...client(1))

  expect(await cli.end()).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('--protocol'),
  })
})

it('logs a refused version once under the default release', async () => {
  await using cli = kafkette('start', ...client(0))

  expect((await cli.end()).stderr.match(/3\.9 is the last release/g)).toHaveLength(1)
})
