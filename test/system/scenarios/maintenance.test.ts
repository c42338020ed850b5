// The verdicts after maintenance. test/chaos/maintenance.test.ts has the complete rehearsal.
import { describe, it } from 'vitest'
import type { Cluster, Scenario } from '../../../scenarios/chaos/index.ts'
import { rehearse, relay } from '../../support/maintenance-relay.ts'

const ONE_BROKER = { cluster: { brokers: 1 } }

describe.concurrent('after its input has been re-created', () => {
  it('a correct service passes, and the destroyed records are counted apart', async ({
    expect,
  }) => {
    const { verdict, checks } = await rehearse(['recreate-topic'], ONE_BROKER)

    expect(verdict).toBe('pass')
    expect(checks[0]?.detail).toContain(`0 missing, ${checks[0]?.destroyed} destroyed by`)
  })

  it('retention and compaction act on the new log', async ({ expect }) => {
    const faults = [{ fault: 'recreate-topic' }, { fault: 'compaction' }, { fault: 'retention' }]
    const run = await rehearse([], { ...ONE_BROKER, faults: faults as Scenario['faults'] })

    expect(run).toMatchObject({ verdict: 'pass', error: null })
  })

  it('a consumer that resets to the latest offset loses records', async ({ expect }) => {
    const app = relay({ 'auto.offset.reset': 'latest' })
    const { violation } = await rehearse(['recreate-topic'], { ...ONE_BROKER, app })

    expect(violation).toMatchObject({ kind: 'lost', cause: 'offset-reset' })
    expect(violation?.record?.input?.offset).toBe(0)
    expect(violation?.summary).toContain('at offset 0 in generation 2 of the log')
  })

  it('a service that skips the offsets that it has seen loses records', async ({ expect }) => {
    const seen = new Set<string>()
    const app = relay(
      {},
      ({ partition, offset }) => seen.size < seen.add(`${partition} ${offset}`).size,
    )
    const { violation } = await rehearse(['recreate-topic'], { ...ONE_BROKER, app })

    expect(violation).toMatchObject({ kind: 'lost', record: { input: { offset: 0 } } })
  })
})

describe.concurrent('after its output has been re-created', () => {
  it('the records that a service had written count as destroyed', async ({ expect }) => {
    const { verdict, checks } = await rehearse([], {
      ...ONE_BROKER,
      faults: [{ fault: 'recreate-topic', target: 'invoices' }],
    })

    expect(verdict).toBe('pass')
    expect(checks[0]?.destroyed).toBeGreaterThan(0)
  })

  it('a duplicate from before is still a violation', async ({ expect }) => {
    const duplicate = async (k: Cluster) => {
      const [{ key } = { key: null }] = await k.read('invoices')
      await k.produce('invoices', [{ key, value: '' }])
    }
    const { violation } = await rehearse([], {
      ...ONE_BROKER,
      ready: duplicate,
      faults: [{ fault: 'recreate-topic', target: 'invoices' }],
      expect: { output: 'invoices', guarantee: 'exactly-once' },
    })

    expect(violation?.kind).toBe('duplicated')
  })
})

it('a stall names the stale address, and a pass the faults that need a flag', async ({
  expect,
}) => {
  const app = relay({ 'metadata.recovery.strategy': 'none' })
  const kinds = ['rotate-certificates', 'rack-failure', 'new-address'] as const
  const { violation, coverage } = await rehearse([...kinds], { ...ONE_BROKER, app, timeout: '5s' })

  expect(violation).toMatchObject({ kind: 'stalled', cause: 'stale-address' })
  expect(violation?.summary).toMatch(/last had 127.0.0.1:\d+ for broker 1/)
  expect(coverage).toContainEqual({ kind: kinds[0], fired: 0, missed: 'it requires --tls' })
  expect(coverage?.find(({ kind }) => kind === kinds[1])?.missed).toContain('KAFKA_CLIENT_RACK')
})
