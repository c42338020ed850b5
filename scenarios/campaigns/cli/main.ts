#!/usr/bin/env node
import { enableCompileCache } from 'node:module'

// Enable the compile cache before loading the program, as cli/main.ts does.
enableCompileCache()
const { run } = await import('./program.ts')
await run(process.argv)
