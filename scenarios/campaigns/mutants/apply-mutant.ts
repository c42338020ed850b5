import { registerHooks } from 'node:module'
import { fileURLToPath } from 'node:url'
import { present } from '../../../src/base/assert.ts'
import { mutateSource } from './mutant.ts'
import { findMutant } from './mutants.ts'
import { MUTANT_VARIABLE } from './mutant-process.ts'

// Loaded with `node --import` to patch the mutant's source file as it is imported. The process
// exits if the file does not contain the expected text.

const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

const name = process.env[MUTANT_VARIABLE] ?? ''
const mutant = present(findMutant(name), `${MUTANT_VARIABLE}=${name}: a mutant`)
const target = `${ROOT}${mutant.file}`

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    if (!url.startsWith('file:') || fileURLToPath(url) !== target) return loaded
    const source = present(loaded.source, `the source of ${mutant.file}`)
    const text = typeof source === 'string' ? source : Buffer.from(source as Uint8Array).toString()
    return { ...loaded, source: mutateSource(mutant, text) }
  },
})
