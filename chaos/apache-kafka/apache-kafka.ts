import type { Distribution, ToolName } from '../process/distribution.ts'
import type { Command } from '../process/launched-process.ts'
import { jarsDirectory, kafkaVersion } from './jars.ts'
import { findJava } from './requirements.ts'

const MAIN_CLASSES: Readonly<Record<ToolName, string>> = {
  server: 'kafka.Kafka',
  storage: 'kafka.tools.StorageTool',
  'connect-distributed': 'org.apache.kafka.connect.cli.ConnectDistributed',
  'connect-standalone': 'org.apache.kafka.connect.cli.ConnectStandalone',
}
/** Favours startup time and memory over throughput, so that three brokers fit a small machine. */
const SMALL_JVM = ['-Xms64m', '-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']
/** The flags of kafka-run-class.sh. */
const PRODUCTION_JVM = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-Djava.awt.headless=true',
]

/** A Java runtime and the jars of Apache Kafka. */
export class ApacheKafka implements Distribution {
  readonly name = `Apache Kafka ${kafkaVersion()}`
  readonly java: string
  /** The directory that contains the jars. */
  readonly jars: string

  private constructor(java: string, jars: string) {
    this.java = java
    this.jars = jars
  }

  /** Downloads the jars on first use. Throws `MissingRequirementError` without Java or Maven. */
  static async find(
    env: NodeJS.ProcessEnv = process.env,
    onNotice: (text: string) => void = (text) => process.stderr.write(`${text}\n`),
  ): Promise<ApacheKafka> {
    return new ApacheKafka(findJava(env), await jarsDirectory(env, onNotice))
  }

  command(tool: ToolName): Command {
    return this.javaCommand(MAIN_CLASSES[tool])
  }

  /** Runs a class or a `.java` file with the jars on the class path. */
  javaCommand(main: string, logLevel: 'warn' | 'off' = 'warn', flags = SMALL_JVM): Command {
    const logging = `-Dorg.slf4j.simpleLogger.defaultLogLevel=${logLevel}`
    return [this.java, ...flags, logging, '-cp', `${this.jars}/*`, main]
  }

  /** Uses the JVM flags and heap sizes of Kafka's own scripts, for a fair benchmark. */
  withProductionFlags(): Distribution {
    const command = (tool: ToolName): Command => {
      const heap = tool === 'server' ? ['-Xms1G', '-Xmx1G'] : ['-Xms256M', '-Xmx2G']
      return this.javaCommand(MAIN_CLASSES[tool], 'warn', [...heap, ...PRODUCTION_JVM])
    }
    return { name: this.name, command }
  }
}
