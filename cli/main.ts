#!/usr/bin/env node
import { describeUnsupportedNode } from '../src/real/node-version.ts'

const FLUSH_DELAY_MS = 3000

// Everything else is imported dynamically, because it may fail to link on an old Node.
const problem = describeUnsupportedNode()
if (problem !== null) {
  process.stderr.write(`${problem}\n`)
  process.exit(1)
}

// Node's compile cache covers the modules that our own code cache does not. Node writes it on a
// normal exit, which a server that is killed never reaches. Deno has no such cache.
const { enableCompileCache, flushCompileCache } = process.getBuiltinModule('node:module')
enableCompileCache?.()
setTimeout(() => flushCompileCache?.(), FLUSH_DELAY_MS).unref()
const { useCodeCacheProfile } = await import('../src/real/code-cache.ts')
useCodeCacheProfile('commands')

const { main } = await import('./program.ts')
await main()
