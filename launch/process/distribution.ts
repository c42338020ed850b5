import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Command } from './launched-process.ts'

export const MAIN = fileURLToPath(
  new URL(`../../cli/main${extname(import.meta.url)}`, import.meta.url),
)

export type ToolName =
  | 'server'
  | 'storage'
  | 'connect-distributed'
  | 'connect-standalone'
  | 'connect-mirror-maker'

/** Kafkette or Apache Kafka. Their tools take the same arguments and properties files. */
export interface Distribution {
  readonly name: string
  command(tool: ToolName): Command
}

/** Runs the sources or the package that this file is part of, unless `main` names another build. */
export function kafketteDistribution(main = MAIN): Distribution {
  return { name: 'Kafkette', command: (tool) => [process.execPath, main, tool] }
}
