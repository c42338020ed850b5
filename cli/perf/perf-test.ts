import { toolHost } from '../tool-host.ts'

/** The "MB" in the output of Kafka's tools. */
export const MIB = 1024 * 1024

const INTERRUPTED = 130
const CLOSE_TIMEOUT_MS = 5000
const INTERRUPTED_CLOSE_TIMEOUT_MS = 1000

export interface PerfTest {
  /** Once `signal` is aborted, the test must stop printing, and its outcome is ignored. */
  run(signal: AbortSignal): Promise<void>
  /** Prints the results so far and returns the exit code. */
  report(isInterrupted: boolean): number
  close(timeoutMs: number): Promise<void>
}

/** Runs a test and returns the exit code. After Ctrl-C, the partial results are printed. */
export async function runPerfTest(test: PerfTest): Promise<number> {
  const { signal, requested, release } = toolHost().listenForShutdown()
  try {
    await Promise.race([test.run(signal), requested])
    const code = test.report(signal.aborted)
    return signal.aborted ? INTERRUPTED : code
  } finally {
    await test.close(signal.aborted ? INTERRUPTED_CLOSE_TIMEOUT_MS : CLOSE_TIMEOUT_MS)
    release()
  }
}
