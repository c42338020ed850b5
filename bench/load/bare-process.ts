// The bare loop's process. A request replaces the previous topic, and the response is its port.
import { HOST } from '../../fixture/launch/process/properties.ts'
import { serveCalls } from '../../src/real/child-calls.ts'
import { startBareServer, type BareTopic } from './bare-server.ts'

export type BareCalls = { serve: typeof serve }

let server: Awaited<ReturnType<typeof startBareServer>> | null = null

async function serve(topic: BareTopic | null): Promise<number> {
  server?.close()
  server = topic === null ? null : await startBareServer(topic, HOST)
  return server?.port ?? 0
}

serveCalls({ serve })
