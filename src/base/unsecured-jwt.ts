/** Encodes a JWT with the algorithm `none` and an empty signature (RFC 7519, section 6). */
export function unsecuredJwt(claims: object): string {
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url')
  return `${encode({ alg: 'none' })}.${encode(claims)}.`
}
