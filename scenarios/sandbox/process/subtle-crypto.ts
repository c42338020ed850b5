// The part of Web Crypto that hashing and SCRAM need, on Node's synchronous functions.
import real, { type webcrypto } from 'node:crypto'
import { restrictedCopyOf, type Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'

type Bytes = ArrayBufferView | ArrayBuffer
type Algorithm = string | { readonly name: string }
type Key = webcrypto.CryptoKey

interface Derivation {
  readonly name: string
  readonly hash: Algorithm
  readonly salt: Bytes
  readonly info: Bytes
  readonly iterations: number
}

export function createSubtle(context: ProcessContext): Members {
  const { subtle } = real
  const secrets = new WeakMap<Key, Buffer>()
  const later = (result: Uint8Array | ArrayBuffer | boolean): Promise<unknown> => {
    const value = result instanceof Uint8Array ? new Uint8Array(result).buffer : result
    return new Promise((resolve) => context.timers.setImmediate(resolve, value))
  }

  const secretOf = (algorithm: Algorithm, key: Key, usage: webcrypto.KeyUsage): Buffer => {
    const name = nameOf(algorithm)
    if (name !== nameOf(key.algorithm) || !key.usages.includes(usage)) {
      throw new DOMException(`The key does not allow ${usage} with ${name}`, 'InvalidAccessError')
    }
    if (name !== 'HMAC' && name !== 'PBKDF2' && name !== 'HKDF') {
      context.escape(`crypto.subtle.${usage}() with ${name}`)
    }
    return secrets.get(key) ?? real.KeyObject.from(key).export()
  }
  const hmac = (algorithm: Algorithm, key: Key, data: Bytes, usage: 'sign' | 'verify'): Buffer => {
    const secret = secretOf(algorithm, key, usage)
    const { hash } = key.algorithm as webcrypto.HmacKeyAlgorithm
    return real.createHmac(hash.name, secret).update(bytesOf(data)).digest()
  }

  return restrictedCopyOf(context, 'crypto.subtle', Object.getPrototypeOf(subtle) as object, {
    simulated: {
      // Node imports a key without the thread pool, but may not export it again.
      importKey: async (...args: Parameters<typeof subtle.importKey>) => {
        const [format, data] = args
        const secret = format === 'raw' ? Buffer.from(bytesOf(data)) : null
        const key = await subtle.importKey(...args)
        if (secret !== null) secrets.set(key, secret)
        return key
      },
      digest: async (algorithm: Algorithm, data: Bytes) =>
        later(real.createHash(nameOf(algorithm)).update(bytesOf(data)).digest()),
      sign: async (algorithm: Algorithm, key: Key, data: Bytes) =>
        later(hmac(algorithm, key, data, 'sign')),
      verify: async (algorithm: Algorithm, key: Key, signature: Bytes, data: Bytes) =>
        later(hmac(algorithm, key, data, 'verify').equals(bytesOf(signature))),
      deriveBits: async (algorithm: Derivation, key: Key, bits: number) => {
        const secret = secretOf(algorithm, key, 'deriveBits')
        const hash = nameOf(algorithm.hash)
        const salt = bytesOf(algorithm.salt)
        return later(
          nameOf(algorithm) === 'PBKDF2'
            ? real.pbkdf2Sync(secret, salt, algorithm.iterations, bits / 8, hash)
            : real.hkdfSync(hash, secret, salt, bytesOf(algorithm.info), bits / 8),
        )
      },
    },
  })
}

/** A view of the same memory. */
export function bytesOf(source: Bytes): Uint8Array {
  const view = ArrayBuffer.isView(source) ? source : new DataView(source)
  return new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
}

function nameOf(algorithm: Algorithm): string {
  return (typeof algorithm === 'string' ? algorithm : algorithm.name).toUpperCase()
}
