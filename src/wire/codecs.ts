import type { Field } from './field.ts'
import { codecSource, RUNTIME, type Codec, type CodecFactory } from './schema-compiler.ts'

/** Compiles a codec. Its source derives only from our own schemas, never from network input. */
export function createCodec(
  { fields }: { readonly fields: readonly Field[] },
  version: number,
  isFlexible: boolean,
): Codec {
  const { source, referenced } = codecSource(fields, version, isFlexible)
  // oxlint-disable-next-line typescript/no-implied-eval -- generated only from our own schemas
  const create = new Function('runtime', 'fields', `'use strict'\n${source}`) as CodecFactory
  return create(RUNTIME, referenced)
}
