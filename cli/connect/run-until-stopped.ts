import { colors } from '../../src/real/colors.ts'
import { keepHeapSmall } from '../small-heap.ts'

/** Prints the ready line, stops the worker when `requested` gives a reason, and ends the process. */
export async function runUntilStopped(
  worker: { stop(): Promise<void> },
  readyText: string,
  requested: Promise<string>,
  role: 'worker' | 'mirror' = 'worker',
): Promise<never> {
  process.stdout.write(
    `${colors.green('ready')}  ${readyText}${colors.dim('Press Ctrl-C to stop.')}\n`,
  )
  keepHeapSmall(role)
  const reason = await requested
  process.stdout.write(`${colors.dim(`stopping (${reason}) ...`)}\n`)
  await worker.stop()
  process.stdout.write('stopped\n')
  // A task that did not stop in time may still hold open handles.
  process.exit()
}
