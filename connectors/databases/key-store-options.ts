// Turns Java key stores and trust stores into Node's TLS options. An empty path gives no options.
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { keyPairOf, parseStore } from '../../src/real/key-stores.ts'
import { readTlsFile } from './database-address.ts'

/** Throws a `ConfigError` that names the setting. */
export function keyStoreOptions(
  setting: string,
  path: string,
  password: string,
): { readonly key?: string; readonly cert?: string } {
  return readStore(setting, path, (bytes) => {
    const pair = keyPairOf(parseStore(bytes, { store: password, key: password }), password)
    if (pair === null) throw new Error('It has no key with a certificate')
    return pair
  })
}

/** Throws a `ConfigError` that names the setting. */
export function trustStoreOptions(
  setting: string,
  path: string,
  password: string,
): { readonly ca?: string[] } {
  return readStore(setting, path, (bytes) => ({
    ca: [...parseStore(bytes, { store: password }).certificates],
  }))
}

function readStore<T>(setting: string, path: string, optionsOf: (bytes: Buffer) => T): Partial<T> {
  if (path === '') return {}
  const bytes = readTlsFile(setting, path)
  try {
    return optionsOf(bytes)
  } catch (error) {
    throw new ConfigError(`Cannot open the file in ${setting}: ${messageOf(error)}`)
  }
}
