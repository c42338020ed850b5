import { argumentToolCommand, runArgumentTool } from '../argument-tool.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import { toolHelp, type ParsedArguments } from '../options/argument-parser.ts'
import { runPerfTest } from '../perf/perf-test.ts'
import { PRODUCER_PERF_TOOL, producerPerfPlan } from '../perf/producer-arguments.ts'

export function producerPerfTestCommand(): ToolCommand {
  const summary = 'Measure producer throughput and latency (kafka-producer-perf-test.sh).'
  return argumentToolCommand(PRODUCER_PERF_TOOL, summary, runProducerPerfTest)
}

export async function runProducerPerfTest(args: readonly string[], io: ToolIo): Promise<number> {
  if (args.length === 0) {
    io.out(toolHelp(PRODUCER_PERF_TOOL))
    return 0
  }
  let testCode = 0
  const run = async (parsed: ParsedArguments): Promise<void> => {
    const plan = producerPerfPlan(parsed, io)
    const { ProducerPerfTest } = await import('../perf/producer-perf.ts')
    testCode = await runPerfTest(new ProducerPerfTest(plan, io))
  }
  const code = await runArgumentTool(PRODUCER_PERF_TOOL, args, io, run, 1)
  return code === 0 ? testCode : code
}
