// The bare loop's process. A request replaces the previous topic, and the response is its port.
import { HOST } from '../../fixture/launch/process/properties.ts'
import { startBareServer, type BareTopic } from './bare-server.ts'
import { serveCalls } from './child-program.ts'

export interface BareRequest {
  readonly topic: BareTopic | null
}

let server: Awaited<ReturnType<typeof startBareServer>> | null = null

serveCalls(async ({ topic }: BareRequest) => {
  server?.close()
  server = topic === null ? null : await startBareServer(topic, HOST)
  return server?.port ?? 0
})
