/** @jest-environment kafkette/jest */
const { defineAdapterCases } = require('./cases.cjs')

defineAdapterCases((name, run) => test(`${name}`, () => run(k)))
