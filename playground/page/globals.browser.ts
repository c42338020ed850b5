// The globals of Node that the core uses. A worker imports this module before any other.
import { Buffer as PackageBuffer } from 'buffer/index.js'

Object.assign(globalThis, { Buffer: PackageBuffer })

// The package decodes both Base64 alphabets, but does not know the name "base64url".
const from = PackageBuffer.from.bind(PackageBuffer)
// oxlint-disable-next-line typescript/unbound-method -- it is called with a receiver
const { toString } = PackageBuffer.prototype

Object.assign(PackageBuffer, {
  from: (value: string, encoding?: string, length?: number): unknown =>
    Reflect.apply(from, null, [value, encoding === 'base64url' ? 'base64' : encoding, length]),
})

Object.assign(PackageBuffer.prototype, {
  toString(this: PackageBuffer, encoding?: string, start?: number, end?: number): string {
    if (encoding !== 'base64url') return toString.call(this, encoding, start, end)
    const text = toString.call(this, 'base64', start, end)
    return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
  },
})
