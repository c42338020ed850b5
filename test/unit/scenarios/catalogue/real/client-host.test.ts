import { describe, expect, it } from 'vitest'
import { ClientHost } from '../../../../../scenarios/catalogue/real/client-host.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'
import { eventually } from '../../../../support/eventually.ts'

function host(): ClientHost {
  return new ClientHost('client-1', SimRandom.ofSeed(1), () => undefined)
}

describe('ClientHost', () => {
  it('queues callbacks while paused and runs them in order on resume', async () => {
    const client = host()
    const { clock } = client.start()
    const seen: string[] = []
    client.pause()
    clock.after(0, 'a', () => seen.push('a'))
    const cancelled = clock.after(0, 'b', () => seen.push('b'))
    clock.after(0, 'c', () => seen.push('c'))
    await new Promise((resolve) => {
      setImmediate(resolve)
    })
    expect(seen).toEqual([])
    clock.cancel(cancelled)
    await client.resume()
    expect(seen).toEqual(['a', 'c'])
  })

  it('drops pending callbacks on a crash and can be restarted', async () => {
    const client = host()
    const seen: string[] = []
    const first = client.start()
    first.clock.after(0, 'old', () => seen.push('old'))
    client.crash()
    expect(client.isUp).toBe(false)
    const second = client.start()
    second.clock.after(1, 'new', () => seen.push('new'))
    await eventually(() => expect(seen).toEqual(['new']))
    expect(client.isUp).toBe(true)
  })
})
