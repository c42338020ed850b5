// The `buffer` package, with the two conversions in which it differs from Node.
import { Buffer as PackageBuffer } from 'buffer/index.js'

export { PackageBuffer }

const from = PackageBuffer.from.bind(PackageBuffer)
// oxlint-disable-next-line typescript/unbound-method -- it is called with a receiver
const { toString } = PackageBuffer.prototype
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

Object.assign(PackageBuffer, {
  // It decodes both Base64 alphabets, but does not know the name "base64url".
  from: (value: string, encoding?: string, length?: number): unknown =>
    Reflect.apply(from, null, [value, encoding === 'base64url' ? 'base64' : encoding, length]),
})

Object.assign(PackageBuffer.prototype, {
  toString(this: PackageBuffer, encoding = 'utf8', start?: number, end?: number): string {
    if (encoding === 'base64url') {
      const text = toString.call(this, 'base64', start, end)
      return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
    }
    const text = toString.call(this, encoding, start, end)
    // It replaces each byte of a truncated character, where Node replaces them together.
    const isInvalid = encoding === 'utf8' && text.includes('\uFFFD')
    return isInvalid ? decoder.decode(this.subarray(start, end)) : text
  },
})
