const { defineCases } = require('./cases.cjs')

const test = (name, body, timeout) => it(`${name}`, () => body(k), timeout)

defineCases({ describe, test, beforeAll, afterAll, beforeEach, afterEach })
