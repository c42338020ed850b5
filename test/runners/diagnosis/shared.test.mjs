import { createRequire } from 'node:module'
import { inject, test } from 'vitest'

const { fail } = createRequire(import.meta.url)('./cases.cjs')

test('fails-first', () => fail(inject('kafkette'), 'first'))
test('fails-assertion', () => fail(inject('kafkette'), 'assertion'))
