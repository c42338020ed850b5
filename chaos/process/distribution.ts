import { fileURLToPath } from 'node:url'
import type { Command } from './launched-process.ts'

const SOURCE_MAIN = fileURLToPath(new URL('../../cli/main.ts', import.meta.url))

export type ToolName = 'server' | 'storage' | 'connect-distributed' | 'connect-standalone'

/** Kafkette or Apache Kafka. Their tools take the same arguments and properties files. */
export interface Distribution {
  readonly name: string
  command(tool: ToolName): Command
}

/** Runs Kafkette from source, unless `main` is the entry point of a build. */
export function kafketteDistribution(main = SOURCE_MAIN): Distribution {
  return { name: 'Kafkette', command: (tool) => [process.execPath, main, tool] }
}
