import { spawnSync } from 'node:child_process'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ApacheKafka } from '../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LaunchedProcess, type Command } from '../../fixture/launch/process/launched-process.ts'
import { STEPS } from './clients/steps.ts'

/** Includes the time to compile a Go or Java client on a small machine. */
const TIMEOUT_MS = 600_000
const CONFLUENT_VERSION = '2.16.1'

/** The command that runs a client, or a message that says what to install. */
export type ClientCommand =
  | { readonly command: Command; readonly cwd: string }
  | { readonly missing: string }

export type KafkaOrMissing = ApacheKafka | { readonly missing: string }

export interface ClientProgram {
  readonly name: string
  /** The library and, if it is pinned here, its version. */
  readonly about: string
  /** The client prints `STEP ok` for each of these. Defaults to `STEPS`. */
  readonly steps?: readonly string[]
  command(setting: ClientSetting): ClientCommand
}

export interface ClientSetting {
  readonly bootstrapServers: string
  readonly kafka: KafkaOrMissing
}

export interface ClientResult {
  readonly name: string
  readonly about: string
  readonly state: 'ok' | 'failed' | 'skipped'
  readonly stepsPassed: number
  /** Why the client failed or was skipped. */
  readonly reason: string
}

export const CLIENT_PROGRAMS: readonly ClientProgram[] = [
  { name: 'kafkajs', about: 'kafkajs', command: (setting) => node('kafkajs/main.ts', setting) },
  {
    name: 'platformatic',
    about: '@platformatic/kafka',
    command: (setting) => node('platformatic/main.ts', setting),
  },
  {
    name: 'confluent-python',
    about: `librdkafka through confluent-kafka ${CONFLUENT_VERSION}`,
    command: (setting) => python('confluent-python/main.py', setting),
  },
  {
    name: 'confluent-python-groups',
    about: 'confluent-kafka: classic and consumer group protocols, transactions',
    steps: ['classic', 'consumer', 'transactions'],
    command: (setting) => python('confluent-python/flows.py', setting),
  },
  {
    name: 'kcat',
    about: 'librdkafka through kcat',
    command: ({ bootstrapServers }) => {
      const file = pathOf('kcat/main.sh')
      const isThere = canRun('kcat', ['-V']) || canRun('kafkacat', ['-V'])
      if (isThere) return { command: [file, bootstrapServers], cwd: dirname(file) }
      return {
        missing: 'kcat was not found. Install the package kcat (kafkacat on older systems).',
      }
    },
  },
  {
    name: 'java',
    about: 'kafka-clients from the Apache Kafka release',
    command: (setting) => java('java/Main.java', setting),
  },
  {
    name: 'java-groups',
    about: 'kafka-clients: classic and consumer group protocols',
    steps: ['classic', 'upgrade', 'downgrade', 'expression'],
    command: (setting) => java('java-groups/Main.java', setting),
  },
  {
    name: 'java-flows',
    about: 'kafka-clients: membership changes, transactions, share groups',
    steps: ['classic', 'consumer', 'pattern', 'transactions', 'share'],
    command: (setting) => java('java/Flows.java', setting),
  },
  {
    name: 'franz-go',
    about: 'franz-go, at the version in go.mod',
    command: (setting) => go('franz-go/main.go', setting),
  },
  {
    name: 'sarama',
    about:
      'IBM/sarama, at the version in go.mod: groups with the protocols of Kafka 0.11, 1.0 and 2.0',
    steps: ['V0_11', 'V1_0', 'V2_0'],
    command: (setting) => go('sarama/main.go', setting),
  },
]

/** Runs all steps of a client. Never rejects: failures are reported in the result. */
export async function runClient(
  client: ClientProgram,
  setting: ClientSetting,
): Promise<ClientResult> {
  const { name, about, steps = STEPS } = client
  const launch = client.command(setting)
  if ('missing' in launch) {
    return { name, about, state: 'skipped', stepsPassed: 0, reason: launch.missing }
  }
  const child = new LaunchedProcess(launch.command, { cwd: launch.cwd, maxOutputChars: Infinity })
  const { code, signal, stdout, stderr } = await child.wait(TIMEOUT_MS)
  const lines = stdout.split('\n')
  const stepsPassed = steps.filter((step) => lines.includes(`${step} ok`)).length
  if (code === 0 && stepsPassed === steps.length) {
    return { name, about, state: 'ok', stepsPassed, reason: '' }
  }
  const reason =
    lines.find((line) => line.includes(' failed: ')) ??
    (stderr.trim().split('\n').at(-1) || `the client exited early with ${signal ?? `code ${code}`}`)
  return { name, about, state: 'failed', stepsPassed, reason }
}

function node(name: string, { bootstrapServers }: ClientSetting): ClientCommand {
  const file = pathOf(name)
  const quiet = '--disable-warning=TimeoutNegativeWarning'
  return { command: [process.execPath, quiet, file, bootstrapServers], cwd: dirname(file) }
}

function python(name: string, { bootstrapServers }: ClientSetting): ClientCommand {
  if (!canRun('python3', ['-c', 'import confluent_kafka'])) {
    return {
      missing: `python3 cannot import confluent_kafka. Run: pip install confluent-kafka==${CONFLUENT_VERSION}`,
    }
  }
  const file = pathOf(name)
  return { command: ['python3', file, bootstrapServers], cwd: dirname(file) }
}

function java(name: string, { kafka, bootstrapServers }: ClientSetting): ClientCommand {
  if ('missing' in kafka) return kafka
  const file = pathOf(name)
  return { command: [...kafka.javaCommand(file, 'off'), bootstrapServers], cwd: dirname(file) }
}

function go(name: string, { bootstrapServers }: ClientSetting): ClientCommand {
  if (!canRun('go', ['version'])) return { missing: 'Go was not found. Install it from go.dev/dl.' }
  return { command: ['go', 'run', '.', bootstrapServers], cwd: dirname(pathOf(name)) }
}

function pathOf(file: string): string {
  return fileURLToPath(new URL(`clients/${file}`, import.meta.url))
}

function canRun(program: string, parameters: readonly string[]): boolean {
  return spawnSync(program, [...parameters], { stdio: 'ignore' }).status === 0
}
