import { describe, expect, it } from 'vitest'
import { OUTSIDE_PORT, QuotaWorld } from '../../support/sim/quota-world.ts'

const INSIDE_PORT = 9092

function connect(world: QuotaWorld, port = OUTSIDE_PORT, host = 'client', clientId = 'app') {
  const client = world.client(clientId, port, host)
  return Object.assign(world.probe(client), { client })
}

describe('max.connections', () => {
  it('counts all listeners, and a connection waits until another closes', () => {
    const world = new QuotaWorld({ properties: { 'max.connections': '2' } })
    const all = [connect(world, INSIDE_PORT), connect(world), connect(world)]
    expect(all.map(({ state }) => state)).toEqual(['served', 'served', 'waiting'])
    expect(world.fieldsOf('connection.throttled')).toMatchObject([
      { listener: 'OUTSIDE', limit: 'max.connections', throttleTimeMs: null },
    ])
    all[0]!.client.close()
    world.run(20)
    expect(all[2]!.state).toBe('served')
  })

  it('admits an inter-broker connection by closing the least recently used other one', () => {
    const world = new QuotaWorld({ properties: { 'max.connections': '2' } })
    const all = [connect(world), connect(world), connect(world, INSIDE_PORT)]
    expect(all.map(({ client }) => client.isClosed)).toEqual([true, false, false])
    expect(all[2]!.state).toBe('served')
  })

  it('applies the limit of a listener, and a dynamic change of it', async () => {
    const name = 'listener.name.outside.max.connections'
    const world = new QuotaWorld({ properties: { [name]: '1' } })
    const all = [connect(world), connect(world), connect(world), connect(world, INSIDE_PORT)]
    expect(all.map(({ state }) => state)).toEqual(['served', 'waiting', 'waiting', 'served'])
    await world.configure('broker', '1', { [name]: '2' })
    expect(all.map(({ state }) => state)).toEqual(['served', 'served', 'waiting', 'served'])
  })

  it('rejects an invalid listener limit at startup', () => {
    const properties = { 'listener.name.outside.max.connections': 'few' }
    expect(() => new QuotaWorld({ properties })).toThrow(/few .*outside.max.connections/)
  })
})

describe('max.connections.per.ip', () => {
  it('counts all listeners, closes the excess, and frees the slot of a closed connection', async () => {
    const world = new QuotaWorld()
    await world.configure('broker', '', {
      'max.connections.per.ip': '1',
      'max.connections.per.ip.overrides': 'big:2',
    })
    const [first, second] = [connect(world, INSIDE_PORT), connect(world)]
    expect([first.state, second.state]).toEqual(['served', 'closed'])
    expect(world.fieldsOf('connection.refused')[0]!['reason']).toMatch(/max.connections.per.ip=1/)
    first.client.close()
    world.run(20)
    expect(connect(world).state).toBe('served')
    const big = [1, 2, 3].map(() => connect(world, OUTSIDE_PORT, 'big').state)
    expect(big).toEqual(['served', 'served', 'closed'])
  })
})

describe('connection creation rates', () => {
  it.each(['max.connection.creation.rate', 'listener.name.outside.max.connection.creation.rate'])(
    '%s delays connections, but not those of the inter-broker listener',
    async (name) => {
      const world = new QuotaWorld()
      await world.configure('broker', '1', { [name]: '1' })
      const all = Array.from({ length: 15 }, () => connect(world))
      const served = (): number => all.filter(({ state }) => state === 'served').length
      expect(served()).toBe(10)
      expect(connect(world, INSIDE_PORT).state).toBe('served')
      world.run(2000)
      expect(served()).toBe(12)
      world.run(3000)
      expect(served()).toBe(15)
    },
  )

  it('connection_creation_rate holds and then closes the excess of one address', async () => {
    const world = new QuotaWorld({ properties: { 'kafkette.quota.exempt.client.ids': 'own' } })
    await world.apply(world.admin.setQuota({ ip: null }, { connection_creation_rate: 1 }))
    await world.apply(world.admin.setQuota({ ip: 'big' }, { connection_creation_rate: 100 }))
    const burst = (host: string) =>
      Array.from({ length: 11 }, () => connect(world, OUTSIDE_PORT, host))
    const [allowed, excess] = burst('client').slice(-2)
    expect([allowed!.state, excess!.state]).toEqual(['served', 'waiting'])
    const own = connect(world, OUTSIDE_PORT, 'client', 'own')
    expect(burst('big').at(-1)!.state).toBe('served')
    world.run(1000)
    expect(excess!.state).toBe('closed')
    expect([own.state, own.client.isClosed]).toEqual(['served', false])
    world.run(11_000)
    expect(connect(world).state).toBe('served')
  })
})
