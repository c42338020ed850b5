import {
  runPlainTool,
  runTool,
  type KafkaTool,
  type PlainTool,
  type ToolIo,
} from '../../../cli/kafka-tool.ts'
import { wordsOf } from './command-words.ts'

/** The exit code and output of one invocation of a tool. */
export interface ToolOutcome {
  readonly code: number
  readonly out: string
  readonly err: string
}

/** Runs a tool in this process. Arguments are separated by spaces. */
export function runLine(tool: KafkaTool, line: string): Promise<ToolOutcome> {
  return collect((io) => runTool(tool, wordsOf(line), io))
}

/** Like `runLine`, for tools that create their own clients. */
export function runPlainLine(tool: PlainTool, line: string): Promise<ToolOutcome> {
  return collect((io) => runPlainTool(tool, wordsOf(line), io))
}

/** Like `runLine`, for tools that have their own entry point. */
export function runWith(
  run: (args: readonly string[], io: ToolIo) => Promise<number>,
  line: string,
): Promise<ToolOutcome> {
  return collect((io) => run(wordsOf(line), io))
}

async function collect(run: (io: ToolIo) => Promise<number>): Promise<ToolOutcome> {
  let out = ''
  let err = ''
  const code = await run({
    out: (line) => {
      out += `${line}\n`
    },
    err: (line) => {
      err += `${line}\n`
    },
  })
  return { code, out, err }
}
