import { ChildProgram } from './child-program.ts'
import type { GeneratorCalls } from './generator-process.ts'

/** Controls the load generator's process. */
export class Generator extends ChildProgram<GeneratorCalls> {
  constructor(signal: AbortSignal) {
    super('generator-process', import.meta.url, signal)
  }
}
