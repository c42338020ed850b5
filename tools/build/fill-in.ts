import MagicString from 'magic-string'
import type { Plugin } from 'rolldown'
import { toHookResult } from './source-maps.ts'

/** Replaces the empty declaration of a constant with generated code. */
export function fillIn(
  file: RegExp,
  constant: string,
  generate: () => Promise<string> | string,
): Plugin {
  return {
    name: `fill-in-${constant}`,
    transform: {
      filter: { id: file },
      async handler(code, id) {
        const empty = new RegExp(String.raw`^const ${constant}\b.* = (\{\}|\[\])$`, 'm')
        if (!empty.test(code)) throw new Error(`Expected an empty ${constant} in ${id}`)
        const source = await generate()
        return toHookResult(new MagicString(code).replace(empty, () => source))
      },
    },
  }
}
