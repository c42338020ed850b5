import { describe, expect, it } from 'vitest'
import { KafketteError } from '../../../../src/base/errors.ts'
import { scramCredential } from '../../../../cli/storage/scram-argument.ts'

const SHA_256 = 'SCRAM-SHA-256='

describe('the credential of --add-scram', () => {
  it('gets the keys that the storage tool of Apache Kafka 4.3.1 derives', () => {
    const { storedKey, serverKey, ...rest } = scramCredential(
      `${SHA_256}[name=alice,salt="QQ==",password=x]`,
    )
    expect(rest).toEqual({ name: 'alice', mechanism: 1, iterations: 4096, salt: Buffer.from('A') })
    expect(storedKey.toString('hex')).toBe(
      '234d14f30bf77f18a8c6c6c3d9d1c6bf00daf05fa6ae17e8eda890dcfb9355da',
    )
    expect(serverKey.toString('hex')).toBe(
      'fec6ad66677cb8e83d16a11f50aa3f0aa4270e4f9d224b438b29c926ab645998',
    )
  })

  it('takes a salted password in place of a password', () => {
    const { storedKey } = scramCredential(`${SHA_256}[name=alice,salt=QQ==,saltedpassword=QQ==]`)
    expect(storedKey.toString('hex')).toBe(
      '5f74593e4a9e5dc87325b95c7e9fe3091f3c89111bd3595eb0a015ab619908ab',
    )
  })

  it('generates a new salt each time', () => {
    const text = 'SCRAM-SHA-512=[name="alice",iterations=5000,password=a]b]'
    const [one, two] = [scramCredential(text), scramCredential(text)]
    expect(one).toMatchObject({ name: 'alice', mechanism: 2, iterations: 5000 })
    expect(one.salt.equals(two.salt)).toBe(false)
  })

  it.each([
    ['nonsense', 'Failed to find equals sign in SCRAM argument [hidden]'],
    ['SCRAM-SHA-1=[name=a,password=x]', 'The add-scram mechanism SCRAM-SHA-1 is not supported.'],
    [`${SHA_256}name=a`, 'Expected configuration string to start with ['],
    [`${SHA_256}[`, 'Expected configuration string to end with ]'],
    [`${SHA_256}[]`, 'No equals sign found in SCRAM component: [hidden]'],
    [`${SHA_256}[name="a,b",password=x]`, 'No equals sign found in SCRAM component: [hidden]'],
    [`${SHA_256}[password=x]`, "You must supply 'name' to add-scram"],
    [`${SHA_256}[name=a,salt=%%%,iterations=1]`, 'Failed to decode given salt: %%%'],
    [`${SHA_256}[name=a,iterations=x]`, 'Failed to parse iterations count: x'],
    [
      `${SHA_256}[name=a,iterations=100,password=x]`,
      "The 'iterations' value must be >= 4096 for add-scram using SCRAM_SHA_256",
    ],
    [
      `${SHA_256}[name=a,iterations=20000,password=x]`,
      "The 'iterations' value must be <= 16384 for add-scram using SCRAM_SHA_256",
    ],
    [`${SHA_256}[name=a]`, "You must supply one of 'password' or 'saltedpassword' to add-scram"],
    [
      `${SHA_256}[name=a,saltedpassword=QQ==]`,
      "You must supply 'salt' with 'saltedpassword' to add-scram",
    ],
    [`${SHA_256}[name=a,password=]`, 'Empty key'],
    [`${SHA_256}[name=a,password=x,foo=1,bar=2]`, 'Unknown SCRAM configurations: bar, foo'],
  ])('rejects %s as Kafka does', (text, message) => {
    expect(() => scramCredential(text)).toThrow(new KafketteError('FORMAT', message))
  })
})
