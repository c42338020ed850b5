import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'

/** The source of the connector `example.LineSink`, which has no ServiceLoader manifest. */
export const LINE_SINK = fileURLToPath(new URL('java/LineSink.java', import.meta.url))

/** Compiles plugins into `directory/classes`, and returns that path for `pluginPath`. */
export async function compilePlugins(directory: string, ...sources: string[]): Promise<string> {
  const { java, jars } = await ApacheKafka.findConnect()
  const classes = join(directory, 'classes')
  const flags = ['-J-XX:TieredStopAtLevel=1', '-proc:none', '-cp', `${jars}/*`, '-d', classes]
  await new LaunchedProcess([`${java}c`, ...flags, ...sources]).succeeded()
  return classes
}
