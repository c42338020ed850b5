import { describe, expect, it } from 'vitest'
import { COMMANDS } from '../../../cli/commands.ts'
import {
  MAIN_CLASSES,
  MISSING_SCRIPTS,
  resolveScript,
  SCRIPT_ALIASES,
} from '../../../cli/kafka-scripts.ts'
import { runKafkette } from '../../support/process/command-run.ts'

/** The scripts in bin/ of Kafka 4.4, and then those that earlier releases had. */
const SCRIPTS = `connect-distributed connect-internal-topics connect-mirror-maker
  connect-plugin-path connect-standalone kafka-acls kafka-broker-api-versions kafka-client-metrics kafka-cluster kafka-configs
  kafka-console-consumer kafka-console-producer kafka-consumer-groups kafka-consumer-perf-test
  kafka-delegation-tokens kafka-delete-records kafka-dump-log kafka-e2e-latency kafka-features
  kafka-get-offsets kafka-groups kafka-jmx kafka-leader-election kafka-log-dirs
  kafka-metadata-quorum kafka-metadata-shell kafka-producer-perf-test kafka-reassign-partitions
  kafka-replica-verification kafka-run-class kafka-server-start kafka-server-stop
  kafka-share-groups kafka-storage kafka-streams-application-reset kafka-streams-groups
  kafka-topics kafka-transactions kafka-verifiable-consumer kafka-verifiable-producer trogdor
  kafka-console-share-consumer kafka-share-consumer-perf-test kafka-verifiable-share-consumer

  kafka-consumer-offset-checker kafka-mirror-maker kafka-preferred-replica-election
  kafka-replay-log-producer kafka-simple-consumer-shell zookeeper-security-migration
  zookeeper-server-start zookeeper-server-stop zookeeper-shell`.split(/\s+/)

const commands = Object.values(COMMANDS).flatMap((group) => Object.keys(group))

describe("the names of Kafka's scripts", () => {
  it.each([...new Set([...SCRIPTS, ...Object.keys(SCRIPT_ALIASES), ...MAIN_CLASSES.values()])])(
    '%s runs a command or has a one-line reason, in each spelling',
    (name) => {
      const target = resolveScript(name, [])
      const expected = new RegExp(`^(${commands.join('|')}|\\S+ is not \\w+\\. .+; .+)$`)
      expect('tool' in target ? target.tool : target.problem).toMatch(expected)

      const short = name.replace(/^kafka-/, '')
      for (const spelling of [
        short,
        `${short}.sh`,
        `bin/${name}.sh`,
        `bin\\windows\\${name}.bat`,
      ]) {
        const other = resolveScript(spelling, [])
        expect('tool' in other ? other : {}).toEqual('tool' in target ? target : {})
      }
    },
  )

  it('has reasons only for missing commands, and they name existing ones', () => {
    for (const [name, reason] of Object.entries(MISSING_SCRIPTS)) {
      expect(commands).not.toContain(name.replace(/^kafka-/, ''))
      expect(commands).toEqual(expect.arrayContaining(reason.match(/(?<="kafkette )[\w-]+/g) ?? []))
    }
  })

  it("adds the class of Confluent's script, unless the command line has one", () => {
    expect(resolveScript('kafka-avro-console-consumer', ['--topic', 't'])).toEqual({
      tool: 'console-consumer',
      args: ['--formatter=io.confluent.kafka.formatter.AvroMessageFormatter', '--topic', 't'],
    })
    expect(resolveScript('kafka-avro-console-consumer', ['--formatter', 'x'])).toMatchObject({
      args: ['--formatter', 'x'],
    })
  })

  it.each([
    ['bin/kafka-topics.sh --help', 'topics --help'],
    ['kafka-server-start.bat', 'server'],
    ['help kafka-configs.sh', 'help configs'],
    ['kafka-run-class.sh kafka.tools.GetOffsetShell --nope', 'get-offsets --nope'],
    ['kafka-topcs.sh', 'topcs'],
  ])('runs %s as %s', async (script, command) => {
    const result = await runKafkette(...script.split(' '))
    expect(result).toEqual(await runKafkette(...command.split(' ')))
    expect(result.stdout + result.stderr).not.toBe('')
  })

  it.each([
    ['zookeeper-server-start.sh config/zookeeper.properties', /no ZooKeeper; skip this step/],
    ['kafka-run-class.sh org.apache.kafka.streams.examples.WordCountDemo', /WordCountDemo .* JVM/],
    ['kafka-run-class.sh com.example.TopicCommand', /com\.example\.TopicCommand is not supported/],
    ['kafka-run-class.sh kafka.tools.JmxTool', /--metrics-port/],
  ])('rejects %s in one line', async (line, reason) => {
    const { code, stdout, stderr } = await runKafkette(...line.split(' '))
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toMatch(/^kafkette: .*\n$/)
    expect(stderr).toMatch(reason)
  })
})
