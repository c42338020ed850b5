// Compiles the benchmark's connectors for each worker.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { build } from 'rolldown'
import type { ApacheKafka } from '../../fixture/launch/index.ts'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { serverJars } from '../../fixture/launch/servers/index.ts'
import { BUILT_MAIN } from '../support/contenders.ts'
import { countingSink, orderSource } from './connectors.ts'
import { APICURIO_CONVERTER } from './workloads.ts'

const BUILT_API = new URL('../connect/plugin-api.js', BUILT_MAIN)
/** With these manifests, the worker need not scan its jars (KIP-898). */
const SERVICES = {
  'source.SourceConnector': orderSource.className,
  'sink.SinkConnector': countingSink.className,
  'storage.Converter': APICURIO_CONVERTER,
}

/** Returns the `plugin.path`. */
export async function compileKafkettePlugins(directory: string): Promise<string> {
  const file = join(directory, 'connectors.mjs')
  await build({
    input: join(import.meta.dirname, 'connectors.ts'),
    platform: 'node',
    external: /plugin-api\.ts$/,
    makeAbsoluteExternalsRelative: false,
    output: { file, paths: (id) => (id.startsWith('node:') ? id : BUILT_API.href) },
  })
  return file
}

/** Returns the `plugin.path`, which also has Apicurio's Avro converter. */
export async function compileJavaPlugins(kafka: ApacheKafka, directory: string): Promise<string> {
  const classes = join(directory, 'classes')
  const services = join(classes, 'META-INF/services')
  mkdirSync(services, { recursive: true })
  for (const [type, className] of Object.entries(SERVICES)) {
    writeFileSync(join(services, `org.apache.kafka.connect.${type}`), className)
  }

  const classPath = readdirSync(kafka.jars)
    .map((jar) => join(kafka.jars, jar))
    .join(delimiter)
  const javac = [kafka.java, '--module', 'jdk.compiler/com.sun.tools.javac.Main'] as const
  const source = join(import.meta.dirname, 'BenchConnectors.java')
  await new LaunchedProcess([...javac, '-cp', classPath, '-d', classes, source]).succeeded()

  const plugins = join(directory, 'plugins')
  await cp(await serverJars('apicurio'), join(plugins, 'bench'), { recursive: true })
  const jar = [kafka.java, '--module', 'jdk.jartool/sun.tools.jar.Main', '--create'] as const
  const file = join(plugins, 'bench/connectors.jar')
  await new LaunchedProcess([...jar, '--file', file, '-C', classes, '.']).succeeded()
  return plugins
}
