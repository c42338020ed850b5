// The expected names are those of Java 17 and Apache Kafka 4.3.1, except as noted in
// test/vectors/README.md.
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { certificateSubject } from '../../../../broker/security/certificate-subject.ts'
import { PrincipalMapping } from '../../../../broker/security/principal-mapping.ts'
import { WireError } from '../../../../src/base/errors.ts'

const VECTOR = new URL('../../../vectors/certificate-subjects.json', import.meta.url)
const CERTIFICATES = JSON.parse(readFileSync(VECTOR, 'utf8')) as { subject: string; der: string }[]

describe('the subject of a certificate', () => {
  it.each(CERTIFICATES)('is $subject', ({ subject, der }) => {
    expect(certificateSubject(Buffer.from(der, 'base64'))).toBe(subject)
  })

  it('is an error if the certificate is truncated', () => {
    const der = Buffer.from(CERTIFICATES[0]!.der, 'base64')
    for (let length = 0; length < der.length; length += 1) {
      expect(() => certificateSubject(der.subarray(0, length))).toThrow(WireError)
    }
  })
})

describe('mapping rules', () => {
  const map = (rules: string): string =>
    new PrincipalMapping('rules', rules).principalOf('CN=Alice,O=Acme')

  it.each([
    ['DEFAULT', 'CN=Alice,O=Acme'],
    ['RULE:^OU=(.*)$/$1/,DEFAULT', 'CN=Alice,O=Acme'],
    ['RULE:(.*)/x$1/', 'xCN=Alice,O=Acmex'],
    ['RULE:^CN=(.*?),.*$/$1@$4/U', 'ALICE@$4'],
    ['RULE:^CN=(.*?),.*$/$12\\/z/L , DEFAULT,,', 'alice2/z'],
    ['RULE:^CN=(?<n>[a-zA-Z]{1,9}),O=(.*)$/${n}.$2/', 'Alice.Acme'],
  ])('%s give %s', (rules, name) => {
    expect(map(rules)).toBe(`User:${name}`)
  })

  it.each(['default', 'RULE:a/b', 'RULE:a/b/X', 'DEFAULT RULE:a/b/', 'DEFAULT,x', 'RULE:(/b/'])(
    '%s are invalid',
    (rules) => {
      expect(() => new PrincipalMapping('rules', rules)).toThrow(/^rules has an invalid/)
    },
  )

  it.each(['', 'RULE:CN=Alice/x/', 'RULE:.*/${missing}/'])('"%s" reject the client', (rules) => {
    expect(() => map(rules)).toThrow(WireError)
  })
})
