import type { Injectors } from './fault-context.ts'

const USUAL_PERMILLE = 1000

export const TIME_FAULTS: Injectors = {
  'clock-skew': ({ world }, fault, name) => {
    const machine = world.node(name)
    const { ms } = fault.params
    machine.wallOffsetMs += ms
    return () => {
      machine.wallOffsetMs -= ms
    }
  },
  'clock-jump': ({ world }, fault, name) => {
    world.node(name).wallOffsetMs += fault.params.ms
    return null
  },
  'clock-drift': ({ holds, world }, fault, name) => {
    const machine = world.node(name)
    const { permille } = fault.params
    return holds.value(`rate ${name}`, permille, USUAL_PERMILLE, (value) => {
      machine.clockRatePermille = value
    })
  },
}
