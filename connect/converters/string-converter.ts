import { reportLoss } from '../../src/base/data-loss.ts'
import { ConfigDef, setting } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { ConverterPlugin, Properties } from '../api/plugin-types.ts'
import { javaText } from '../api/data/java-text.ts'
import { optionalSchema, type Schema } from '../api/data/schema.ts'
import type { SchemaAndValue, Value } from '../api/data/value.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { strictModeProblem } from '../api/differences.ts'
import { DataError } from '../api/errors.ts'
import { decodeText, encodeText, type Charset } from './charsets.ts'
import { DataConverter } from './data-converter.ts'

const SCHEMA = optionalSchema('STRING')
const BYTES_AS_TEXT =
  'a byte array was written as text, and Kafka would write only its address; use ByteArrayConverter'
/** The Java charsets that Node supports. */
const ENCODINGS: ReadonlyMap<string, Charset> = new Map([
  ['UTF-8', 'utf8'],
  ['UTF8', 'utf8'],
  ['US-ASCII', 'ascii'],
  ['ASCII', 'ascii'],
  ['ISO-8859-1', 'latin1'],
  ['UTF-16LE', 'utf16le'],
])

/** Kafka's StringConverter. It writes any value as a string and reads optional strings. */
export const stringConverterPlugin: ConverterPlugin = {
  kind: 'converter',
  className: 'org.apache.kafka.connect.storage.StringConverter',
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('converter.encoding', 'string', 'UTF-8', {
      importance: 'high',
      width: 'medium',
      displayName: 'Encoding',
      documentation: 'The Java name of the character set, such as UTF-8.',
    }),
  ]),
  create: (properties: Properties, _use, context) => {
    const name = stringConverterPlugin.config.parse(properties).string('converter.encoding')
    const encoding = ENCODINGS.get(name.toUpperCase())
    if (encoding === undefined) {
      const known = [...ENCODINGS.keys()].join(', ')
      throw new ConfigError(`converter.encoding is "${name}", expected one of ${known}`)
    }
    return new StringConverter(encoding, context?.strict)
  },
}

export class StringConverter extends DataConverter {
  readonly #encoding: Charset
  readonly #isStrict: boolean

  constructor(encoding: Charset, isStrict = false) {
    super()
    this.#encoding = encoding
    this.#isStrict = isStrict
  }

  fromConnectData(_topic: string, schema: Schema | null, value: Value): Buffer | null {
    if (Buffer.isBuffer(value)) {
      if (this.#isStrict) throw new DataError(strictModeProblem(BYTES_AS_TEXT))
      reportLoss(BYTES_AS_TEXT)
    }
    return value === null ? null : encodeText(javaText(value, schema), this.#encoding)
  }

  toConnectData(_topic: string, bytes: Buffer | null): SchemaAndValue {
    return { schema: SCHEMA, value: bytes === null ? null : decodeText(bytes, this.#encoding) }
  }
}
