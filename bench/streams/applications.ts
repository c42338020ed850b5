// Compiles the two applications ahead of time, so that neither start includes a compiler.
import { readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { build } from 'rolldown'
import type { ApacheKafka } from '../../fixture/launch/index.ts'
import { LaunchedProcess, type Command } from '../../fixture/launch/process/launched-process.ts'
import { BUILT_MAIN } from '../support/contenders.ts'

const BUILT_STREAMS = new URL('../platform/streams/index.js', BUILT_MAIN)
/** The dependencies of a Streams application. The broker's jars would slow down class loading. */
const STREAMS_JARS =
  /^(kafka-clients|kafka-streams-\d|rocksdbjni|jackson-(core|databind|annotations)|slf4j-|lz4|snappy|zstd)/

export interface StreamsApplication {
  readonly name: string
  readonly command: Command
}

export async function compileKafkette(directory: string): Promise<StreamsApplication> {
  const file = join(directory, 'application.mjs')
  await build({
    input: join(import.meta.dirname, 'application-process.ts'),
    platform: 'node',
    external: /streams\/index\.ts$/,
    makeAbsoluteExternalsRelative: false,
    output: { file, paths: (id) => (id.startsWith('node:') ? id : BUILT_STREAMS.href) },
  })
  return { name: 'Kafkette', command: [process.execPath, file] }
}

export async function compileJava(
  kafka: ApacheKafka,
  directory: string,
): Promise<StreamsApplication> {
  const jars = readdirSync(kafka.jars).filter((jar) => STREAMS_JARS.test(jar))
  const classPath = [directory, ...jars.map((jar) => join(kafka.jars, jar))].join(delimiter)
  const javac = [kafka.java, '--module', 'jdk.compiler/com.sun.tools.javac.Main'] as const
  const source = join(import.meta.dirname, 'BenchApplication.java')
  await new LaunchedProcess([...javac, '-cp', classPath, '-d', directory, source]).succeeded()
  const flags = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', `-Djava.io.tmpdir=${directory}`]
  return { name: kafka.name, command: [kafka.java, ...flags, '-cp', classPath, 'BenchApplication'] }
}
