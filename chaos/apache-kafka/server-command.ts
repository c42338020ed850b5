import { jarsDirectory } from './jars.ts'
import { findJava } from './requirements.ts'

/** What Kafka's own scripts run, with the heap that they give it: measured as its users run it. */
const PROGRAMS = {
  server: { mainClass: 'kafka.Kafka', heap: ['-Xms1G', '-Xmx1G'] },
  'connect-distributed': {
    mainClass: 'org.apache.kafka.connect.cli.ConnectDistributed',
    heap: ['-Xms256M', '-Xmx2G'],
  },
} as const
export type KafkaProgram = keyof typeof PROGRAMS

/** Those of kafka-run-class.sh. */
const FLAGS = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-Djava.awt.headless=true',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
]

/**
 * Program and arguments that run a node or a Connect worker of Apache Kafka, but for the file with its settings, which comes
 * last. Maven fetches the jars once. Throws `MissingRequirementError` when Java or Maven is not there.
 */
export async function kafkaCommand(
  name: KafkaProgram,
  env: NodeJS.ProcessEnv,
  onFetch: (directory: string) => void,
): Promise<{ readonly program: string; readonly parameters: readonly string[] }> {
  const program = findJava(env)
  const jars = await jarsDirectory(env, onFetch)
  const { mainClass, heap } = PROGRAMS[name]
  return { program, parameters: [...heap, ...FLAGS, '-cp', `${jars}/*`, mainClass] }
}
