// Some defects of a library would fail every service that uses it, but matter only with a certain
// kind of input. A lenient fault reports them as a warning instead.
import type { InjectorOptions } from './firing.ts'

const DEFECTS = {
  'empty-batches': {
    library: /segmentio\/kafka-go/,
    message: 'kafka-go 0.4.47 panics on the empty batches that compaction can leave in a topic',
  },
  'trailing-gaps': {
    library: /^kafkajs$/,
    message: 'kafkajs 2.2.4 stalls if compaction has removed the last records of a Fetch response',
  },
  markers: {
    library: /segmentio\/kafka-go/,
    message: 'kafka-go 0.4.47 delivers transaction markers as if they were records',
  },
}

/** Returns whether a consumer of the application has the defect. */
export async function warnOfDefect(
  { environment, history }: InjectorOptions,
  name: keyof typeof DEFECTS,
): Promise<boolean> {
  const { library, message } = DEFECTS[name]
  const members = await environment.members()

  const isAffected = members.some(({ clientId }) =>
    library.test(environment.clients.libraryOf(clientId)),
  )
  if (isAffected) history.add({ kind: 'warning', message })
  return isAffected
}
