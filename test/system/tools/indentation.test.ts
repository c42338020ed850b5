import { expect, it } from 'vitest'
import { removeIndentation } from '../../../tools/build/indentation.ts'

it.each(['`a\n\tb${c}\n\t`', '"a\\\n\tb"', '["😀😀😀😀", `\n\t`]'])(
  'removes indentation, but not the tabs in %j',
  (literal) => {
    const text = removeIndentation('chunk.js', `{\n\t\tf(${literal})\n\t}`)
    expect(text.toString()).toBe(`{\nf(${literal})\n}`)
  },
)
