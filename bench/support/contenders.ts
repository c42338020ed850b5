import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { kafkaVersion } from '../../chaos/apache-kafka/jars.ts'
import { MissingRequirementError } from '../../chaos/apache-kafka/requirements.ts'
import { kafkaCommand, type KafkaProgram } from '../../chaos/apache-kafka/server-command.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const MAIN = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))

/** A program that runs one node, or one Connect worker, from a file with Kafka's settings. */
export interface Contender {
  readonly name: string
  readonly program: string
  /** The file comes after them. */
  readonly parameters: readonly string[]
}

/**
 * Ours as it is published, built anew, and Apache Kafka where Java and Maven are; what is missing is said in one line.
 */
export async function contenders(
  withKafka: boolean,
  kind: KafkaProgram = 'server',
): Promise<readonly Contender[]> {
  execFileSync('npm', ['run', 'build'], { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] })
  const ours = { name: 'Kafkette', program: process.execPath, parameters: [MAIN, kind] }
  if (!withKafka) return [ours]
  try {
    const command = await kafkaCommand(kind, process.env, (directory) => {
      process.stderr.write(`Maven fetches the jars of Apache Kafka into ${directory}, once\n`)
    })
    return [ours, { name: `Apache Kafka ${kafkaVersion()}`, ...command }]
  } catch (error) {
    if (!(error instanceof MissingRequirementError)) throw error
    const reason = error.message.replace(/, or give a running cluster.*$/, '')
    process.stderr.write(`without Apache Kafka: ${reason}\n`)
    return [ours]
  }
}
