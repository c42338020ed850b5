import { number } from '../../src/base/value-schema.ts'
import { APPLIED, defineFault, required } from './definition.ts'

const ms = required(number, 'the offset, which may be negative')

export const clockSkew = defineFault({
  effect: 'Shifts the wall clock temporarily.',
  needs: ['clocks'],
  targets: 'machine',
  lasts: true,
  params: { ms },
  harm: 'none',
  verb: 'had its wall clock skewed',
  condition: 'a skewed clock',
  explain: (params) => `had its wall clock shifted by ${params.ms} ms`,
  apply: ({ clocks }, { target, params }) => clocks.shift(target, params.ms),
})

export const clockJump = defineFault({
  effect: 'Shifts the wall clock permanently.',
  needs: ['clocks'],
  targets: 'machine',
  params: { ms },
  harm: 'none',
  verb: 'had its wall clock shifted',
  explain: (params) => `had its wall clock shifted by ${params.ms} ms`,
  instruct: (target, params) => `Shift the clock of ${target} by ${params.ms} ms`,
  apply({ clocks }, { target, params }) {
    clocks.shift(target, params.ms)
    return APPLIED
  },
})

export const clockDrift = defineFault({
  effect: 'Changes the rate of the clock.',
  needs: ['drift'],
  targets: 'machine',
  lasts: true,
  params: { permille: required(number, 'the rate, where 1000 is normal') },
  verb: 'now has a drifting clock',
  apply: ({ drift }, { target, params }) => drift.setRate(target, params.permille),
})
