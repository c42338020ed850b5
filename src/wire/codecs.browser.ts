// A page's content security policy forbids `new Function`, so the build generates every codec.
import { present } from '../base/assert.ts'
import type { Field } from './field.ts'
import { codecSource, RUNTIME, type Codec, type CodecFactory } from './schema-compiler.ts'

/** By message name and version. The build fills it in. */
const FACTORIES: Readonly<Record<string, readonly CodecFactory[]>> = {}

export function createCodec(
  { name, fields }: { readonly name: string; readonly fields: readonly Field[] },
  version: number,
  isFlexible: boolean,
): Codec {
  const create = present(FACTORIES[name]?.[version], `the codec of ${name} v${version}`)
  // Only a few codecs have a second parameter.
  const referenced = create.length > 1 ? codecSource(fields, version, isFlexible).referenced : []
  return create(RUNTIME, referenced)
}
