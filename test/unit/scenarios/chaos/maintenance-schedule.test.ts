import { expect, it } from 'vitest'
import { FAULT_KINDS, FAULTS, isMaintenance } from '../../../../failures/faults/table.ts'
import { withMaintenance } from '../../../../scenarios/chaos/faults/maintenance-cluster.ts'
import { listOmittedMaintenance } from '../../../../scenarios/chaos/faults/production-faults.ts'
import { connectorFaults, productionFaults } from '../../../../scenarios/chaos/index.ts'
import type { MaintenanceKind, Scenario } from '../../../../scenarios/chaos/index.ts'

const EVERY_KIND: MaintenanceKind[] = ['maintenance', 'replace-controller']

function scheduleOf(kinds?: MaintenanceKind[], skip?: MaintenanceKind[]) {
  const faults = productionFaults({ schedule: 3, kinds, skip })
  const scenario: Scenario = { app: ['relay'], input: 'orders', faults, expect: [] }
  const all = faults(1, scenario)
  const omitted = listOmittedMaintenance(
    scenario,
    all.map((fault) => ({ fault })),
  )
  return { all, omitted, scenario }
}

it('rehearses every variant of every maintenance fault, for a service and for connectors', () => {
  const { all, omitted, scenario } = scheduleOf(EVERY_KIND)
  const variants = FAULT_KINDS.filter(isMaintenance).flatMap((kind) =>
    (FAULTS[kind].variants ?? [undefined]).map((params) => [kind, params]),
  )

  expect(all.map((each) => [each.fault, 'params' in each ? each.params : undefined])).toEqual(
    variants,
  )
  expect(omitted).toEqual([])
  expect(connectorFaults({ kinds: EVERY_KIND })(1, scenario)).toEqual(all)
})

it('selects and skips maintenance faults by name, and lists the others as not tested', () => {
  const { all, omitted } = scheduleOf(['maintenance'], ['new-address', 'add-broker'])

  expect(all.map(({ fault }) => fault)).not.toContain('new-address')
  expect(omitted).toEqual([
    'add-broker, new-address, replace-controller, because that was not selected',
  ])
  expect(scheduleOf(['recreate-topic']).all).toMatchObject([{ fault: 'recreate-topic' }])
})

it('mentions maintenance after the default schedule', () => {
  expect(scheduleOf().omitted).toEqual([expect.stringContaining('--faults maintenance')])
})

it('rejects maintenance in an older schedule', () => {
  expect(() => productionFaults({ kinds: ['maintenance'] })).toThrow('requires schedule 3')
})

it("gives a cluster only what its faults need, and keeps the user's own options", () => {
  const optionsFor = (kind: MaintenanceKind, own = {}) =>
    withMaintenance(own, scheduleOf([kind]).all)

  expect(optionsFor('recreate-topic')).toEqual({})
  expect(optionsFor('new-address')).toEqual({ stableBootstrap: true })
  expect(optionsFor('new-address', { port: 9092 })).toEqual({ port: 9092 })
  expect(optionsFor('rolling-upgrade')).toEqual({ protocol: '3.9' })
  expect(optionsFor('rolling-upgrade', { protocol: '4.1' })).toEqual({ protocol: '4.1' })
  expect(optionsFor('rack-failure', { racks: ['a', 'b'] })).toEqual({
    racks: ['a', 'b'],
    properties: { 'replica.selector.class': expect.stringContaining('RackAware') },
  })
})
