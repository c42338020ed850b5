import { createPrivateKey, type KeyObject } from 'node:crypto'
import { SignJWT } from 'jose'
import * as v from 'valibot'
import { messageOf } from '../base/errors.ts'
import type { Assertion } from '../ports/token-endpoint.ts'
import { readLimitedText } from './input-file.ts'

const SECTION = v.optional(v.record(v.string(), v.unknown()), {})
const TEMPLATE = v.pipe(v.string(), v.parseJson(), v.object({ header: SECTION, payload: SECTION }))

/** Reads or signs the JWT. An error never quotes the contents of a file. */
export async function createAssertion(assertion: Assertion): Promise<string> {
  if (assertion.kind === 'file') return readLimitedText(assertion.path).trim()

  const { algorithm, keyFile, passphrase, templateFile, defaults, claims } = assertion
  const template = v.safeParse(
    TEMPLATE,
    templateFile === null ? '{}' : readLimitedText(templateFile),
  )
  if (!template.success) {
    throw new Error(`${templateFile} must be a JSON object whose header and payload are objects`)
  }

  const { header, payload } = template.output
  const key = readPrivateKey(keyFile, passphrase)
  return await new SignJWT({ ...defaults, ...payload, ...claims })
    .setProtectedHeader({ ...header, alg: algorithm, typ: 'JWT' })
    .sign(key)
    .catch((error: unknown) => {
      throw new Error(`${keyFile} cannot sign with ${algorithm}: ${messageOf(error)}`)
    })
}

function readPrivateKey(path: string, passphrase: string | null): KeyObject {
  const key = readLimitedText(path)
  try {
    return createPrivateKey({ key, passphrase: passphrase ?? '' })
  } catch (error) {
    const problem = `${path} is not a PEM private key, or its passphrase is wrong`
    throw new Error(`${problem}: ${messageOf(error)}`, { cause: error })
  }
}
