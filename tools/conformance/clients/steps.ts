export const STEPS = ['admin', 'produce', 'consume', 'group', 'codecs'] as const
export type StepName = (typeof STEPS)[number]

/** Runs the steps and prints one line for each, like the other clients. A failure exits with 1. */
export async function runSteps(
  steps: Readonly<Record<StepName, () => Promise<void>>>,
): Promise<void> {
  for (const name of STEPS) {
    try {
      await steps[name]()
      process.stdout.write(`${name} ok\n`)
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      process.stdout.write(`${name} failed: ${reason.replaceAll('\n', ' ')}\n`)
      process.exit(1)
    }
  }
  process.exit(0)
}
