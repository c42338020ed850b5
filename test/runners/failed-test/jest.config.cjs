const { OPTIONS } = require('./cases.cjs')

module.exports = {
  testEnvironment: 'kafkette/jest',
  testEnvironmentOptions: { kafkette: OPTIONS },
  testRegex: 'jest.test.cjs',
  testTimeout: 60_000,
  transform: {},
}
