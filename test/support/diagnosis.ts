// Clients and assertions for the tests of the diagnosis.
import { expect, onTestFinished, vi } from 'vitest'
import type { Cluster, DiagnoseOptions } from '../../fixture/index.ts'
import { createClient, type Client, type Consumer } from '../../src/client/index.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { PATIENCE_MS } from './eventually.ts'

type Settings = Readonly<Record<string, string>>

const POLL_MS = 10

/** A client with the ID `app`, which is closed after the test. */
export function appOf({ bootstrapServers }: Cluster): Client {
  const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
  const client = createClient({ bootstrapServers, ports, properties: { 'client.id': 'app' } })
  onTestFinished(() => client.close())
  return client
}

/** A member of the group `billing`, which does nothing until it polls. */
export function subscriberOf(k: Cluster, topic: string, settings: Settings = {}): Consumer {
  const consumer = appOf(k).consumer({
    'group.id': 'billing',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': 'false',
    'heartbeat.interval.ms': '20',
    'fetch.max.wait.ms': '10',
    ...settings,
  })
  consumer.subscribe([topic])
  return consumer
}

export async function receive(consumer: Consumer, count: number): Promise<void> {
  let received = 0
  while (received < count) received += (await consumer.poll(POLL_MS)).length
}

interface Expectation extends DiagnoseOptions {
  /** These keep polling while the diagnosis is awaited. */
  readonly polling?: readonly Consumer[]
  /** The `performance.now()` at which the test began. */
  readonly startedMs?: number
}

/** Waits for a diagnosis with this cause, and returns its text. */
export function diagnosed(
  k: Cluster,
  cause: string | null,
  { polling = [], startedMs = 0, ...options }: Expectation = {},
): Promise<string> {
  const check = async (): Promise<string> => {
    await Promise.all(polling.map((consumer) => consumer.poll(POLL_MS)))

    const found = await k.diagnose({ durationMs: performance.now() - startedMs, ...options })
    expect(found).toEqual({ ...found, cause })
    expect(found.text.split('\n').length).toBeLessThanOrEqual(cause === null ? 1 : 15)
    return found.text
  }
  return vi.waitFor(check, { timeout: PATIENCE_MS, interval: POLL_MS })
}
