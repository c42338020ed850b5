export default { test: { globalSetup: ['kafkette/vitest/setup'] } }
