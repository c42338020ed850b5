import { describe, expect, it } from 'vitest'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const WRONG: readonly (readonly [string, string, RegExp])[] = [
  ['an unknown command', 'strat', /unknown command 'strat'\n\(Did you mean start\?\)/],
  [
    'an unknown option',
    'start --brokrs 3',
    /unknown option '--brokrs'\n\(Did you mean --brokers\?\)/,
  ],
  [
    'an extra argument',
    'start now',
    /unexpected argument "now"; to run a command, put it after "--"/,
  ],
  [
    'a number that is none',
    'start -b three',
    /argument 'three' is invalid. expected a non-negative integer/,
  ],
  ['no broker', 'start -b 0', /"brokers" must be an integer from 1 to 100, not 0/],
  ['a port out of range', 'start -p 65535 -b 2', /"port" must be an integer from 0 to 65534/],
  ['an unknown isolation', 'start -i thread', /Allowed choices are inline, process/],
  ['a setting without value', 'start -s num.partitions', /expected name=value/],
  [
    'an unknown setting',
    'start -s num.partition=3',
    /^kafkette: Unknown broker setting "num.partition" \(did you mean "num.partitions"\?\)\n$/,
  ],
  [
    'a bad value of a setting',
    'start -s num.partitions=many',
    /^kafkette: Invalid value many for configuration num.partitions: Not a number of type INT\n$/,
  ],
  ["a setting that is not the user's", 'start -s node.id=7', /"node.id" is managed by the cluster/],
]

describe('kafkette', () => {
  it.each(WRONG)('rejects %s with exit code 2 and a message', async (_, line, message) => {
    const { code, stdout, stderr } = await runKafkette(...line.split(' '))
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toMatch(message)
  })

  it('shows every command in its help and every option in the help of a command', async () => {
    const all = await runKafkette('--help')
    const start = await runKafkette('start', '--help')
    const connect = await runKafkette('connect-standalone', '--help')
    const version = await kafkette('--version').end()
    expect([all.code, start.code, connect.code, version.code]).toEqual([0, 0, 0, 0])
    expect(all.stdout).toMatch(/start .*\n(.*\n)*.*connect-standalone/)
    expect(all.stdout).toContain('Run "kafkette docs" for the manual')
    for (const option of ['brokers', 'port', 'data-dir', 'isolation', 'set', 'json']) {
      expect(start.stdout).toContain(`--${option}`)
    }
    expect(connect.stdout).toMatch(/properties/)
    expect(version.stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
  })

  it("shows the help of Kafka's tools by help NAME too", async () => {
    const topics = await runKafkette('help', 'topics')
    const cluster = await runKafkette('help', 'cluster')
    expect([topics.code, cluster.code]).toEqual([0, 0])
    expect(topics.stdout).toMatch(/^This tool helps to create.*\nOption +Description\n/)
    expect(cluster.stdout).toMatch(/^usage: kafkette cluster /)
  })

  it('exits cleanly when standard output is closed', async () => {
    const help = kafkette('--help')
    help.child.stdout.destroy()
    expect(await help.end()).toMatchObject({ code: 0, stderr: '' })
  })
})

it('a tool says why it retries when the broker closes the connection', async () => {
  await using broker = kafkette(...'start --port 0 --json --user ada:pw'.split(' '))
  const [, address] = await broker.text(/"bootstrapServers":"([^"]+)"/)
  await using tool = kafkette('topics', '--bootstrap-server', address!, '--list')
  await tool.text(/keeps closing the connection/, 'stderr')
  broker.kill('SIGTERM')
  expect((await broker.end()).code).toBe(0)
})
