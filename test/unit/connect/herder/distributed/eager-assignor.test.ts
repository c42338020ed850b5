import { describe, expect, it } from 'vitest'
import { assignEagerly } from '../../../../../connect/herder/distributed/eager-assignor.ts'
import { ConfigStore } from '../../../../../connect/store/config-store.ts'

describe('the eager assignor', () => {
  it('assigns connectors, then tasks, round-robin', async () => {
    const store = new ConfigStore()
    await store.start(() => undefined)
    await store.putConnector('b', {}, null)
    await store.putConnector('a', {}, null)
    await store.putTaskConfigs('b', [{}, {}])
    await store.putTaskConfigs('a', [{}])
    expect([...assignEagerly(store.state(), ['m2', 'm1'])]).toEqual([
      [
        'm1',
        {
          connectors: ['a'],
          tasks: [
            { connector: 'a', task: 0 },
            { connector: 'b', task: 1 },
          ],
        },
      ],
      ['m2', { connectors: ['b'], tasks: [{ connector: 'b', task: 0 }] }],
    ])
  })
})
