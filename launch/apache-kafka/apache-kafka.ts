import { existsSync, readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { messageOf } from '../../src/base/errors.ts'
import type { Distribution, ToolName } from '../process/distribution.ts'
import type { Command } from '../process/launched-process.ts'
import { connectJarsDirectory, jarsDirectory, kafkaVersion } from './jars.ts'
import { findJava, MissingRequirementError } from './requirements.ts'

const MAIN_CLASSES: Readonly<Record<ToolName, string>> = {
  server: 'kafka.Kafka',
  storage: 'kafka.tools.StorageTool',
  'connect-distributed': 'org.apache.kafka.connect.cli.ConnectDistributed',
  'connect-standalone': 'org.apache.kafka.connect.cli.ConnectStandalone',
  'connect-mirror-maker': 'org.apache.kafka.connect.mirror.MirrorMaker',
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
  readonly name: string
  readonly version: string
  readonly java: string
  /** The directory that contains the jars. */
  readonly jars: string

  private constructor(java: string, jars: string, version = kafkaVersion()) {
    this.name = `Apache Kafka ${version}`
    this.version = version
    this.java = java
    this.jars = jars
  }

  /** Downloads the jars on first use. Throws `MissingRequirementError` without Java or Maven. */
  static async find(
    env: NodeJS.ProcessEnv = process.env,
    onNotice: (text: string) => void = printNotice,
  ): Promise<ApacheKafka> {
    return new ApacheKafka(findJava(env), await jarsDirectory(env, onNotice))
  }

  /** Like `find`, but downloads only the jars of a Connect worker. */
  static async findConnect(env: NodeJS.ProcessEnv = process.env): Promise<ApacheKafka> {
    const java = findJava(env)
    const jars = await connectJarsDirectory(env, printNotice).catch((error: unknown) => {
      const hint = 'To run without Maven, set KAFKA_HOME to an unpacked Apache Kafka release.'
      throw new MissingRequirementError(`${messageOf(error)} ${hint}`)
    })
    return new ApacheKafka(java, jars)
  }

  /**
   * Uses an unpacked release. Throws `MissingRequirementError` without Java or the jars. `source`
   * names the setting that gave the path.
   */
  static installedIn(
    home: string,
    env: NodeJS.ProcessEnv = process.env,
    source?: string,
  ): ApacheKafka {
    const jars = resolve(home, 'libs')
    const [version] = (existsSync(jars) ? readdirSync(jars) : []).flatMap(
      (file) => /^kafka_[\d.]+-([\d.]+(?:-SNAPSHOT)?)\.jar$/.exec(file)?.[1] ?? [],
    )
    if (version === undefined) {
      throw new MissingRequirementError(
        `${source === undefined ? '' : `${source}: `}"${home}" is not an Apache Kafka installation: expected libs/kafka_2.13-VERSION.jar in it.`,
      )
    }
    return new ApacheKafka(findJava(env), jars, version)
  }

  command(tool: ToolName): Command {
    return this.javaCommand(MAIN_CLASSES[tool])
  }

  /** Runs a class or a `.java` file with the jars on the class path. */
  javaCommand(main: string, logLevel: 'warn' | 'off' = 'warn', flags = SMALL_JVM): Command {
    const logging = `-Dorg.slf4j.simpleLogger.defaultLogLevel=${logLevel}`
    return [this.java, ...flags, logging, '-cp', `${this.jars}/*`, main]
  }

  /** Adds JVM flags, which override the defaults. */
  withFlags(flags: readonly string[]): Distribution {
    const command = (tool: ToolName): Command =>
      this.javaCommand(MAIN_CLASSES[tool], 'warn', [...SMALL_JVM, ...flags])
    return { name: this.name, command }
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

function printNotice(text: string): void {
  process.stderr.write(`${text}\n`)
}
