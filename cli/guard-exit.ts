/** The exit codes of a pass and of a failure. */
const VERDICTS = new Set([0, 1])
const ERROR = 2

/** If the user's code calls `process.exit` or crashes, the exit code must not look like a verdict. */
export async function guardExit<T>(subject: string, work: () => Promise<T>): Promise<T> {
  const onExit = (code: number): void => {
    if (!VERDICTS.has(code)) return
    process.stderr.write(
      `kafkette: process.exit() or an uncaught error ended the ${subject} before its verdict\n`,
    )
    process.exitCode = ERROR
  }
  process.once('exit', onExit)
  return work().finally(() => process.off('exit', onExit))
}
