// `.ci/run`. The runner imports no package, because a step may replace node_modules.
import { runPipeline } from './run-pipeline.ts'
import { PIPELINE } from './steps.ts'

process.exitCode = await runPipeline(PIPELINE, process.argv.slice(2))
