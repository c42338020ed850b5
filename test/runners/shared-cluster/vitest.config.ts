import { defineConfig } from 'vitest/config'

export default defineConfig({
  test: { globalSetup: ['kafkette/vitest/setup'], reporters: ['default'] },
})
