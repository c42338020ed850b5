import { WireError } from '../../src/base/errors.ts'

/** The attribute types that RFC 2253 names. Java prints any other type as its OID. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}

/** By ASN.1 tag: UTF8String, PrintableString, T61String, IA5String, GeneralString, BMPString. */
const ENCODINGS: Readonly<Record<number, string>> = {
  0x0c: 'utf-8',
  0x13: 'utf-8',
  0x14: 'latin1',
  0x16: 'utf-8',
  0x1b: 'utf-8',
  0x1e: 'utf-16be',
}
const VERSION_TAG = 0xa0
/** The subject follows the serial number, signature algorithm, issuer and validity (RFC 5280). */
const SUBJECT_INDEX = 4

interface DerValue {
  readonly tag: number
  readonly content: Buffer
  /** The tag, the length and the content. */
  readonly encoded: Buffer
}

/**
 * The subject of a DER certificate as Java's `X500Principal.getName()` prints it (RFC 2253), which
 * is the form that ACLs and mapping rules use. Throws `WireError` for malformed DER.
 */
export function certificateSubject(certificate: Buffer): string {
  const body = at(parseDer(at(parseDer(certificate), 0).content), 0)
  const fields = parseDer(body.content).filter(({ tag }) => tag !== VERSION_TAG)
  return parseDer(at(fields, SUBJECT_INDEX).content)
    .map((name) => parseDer(name.content).map(formatAttribute).join('+'))
    .reverse()
    .join(',')
}

function formatAttribute({ content }: DerValue): string {
  const parts = parseDer(content)
  const oid = formatOid(at(parts, 0).content)
  const value = at(parts, 1)
  const keyword = KEYWORDS[oid]
  const encoding = ENCODINGS[value.tag]
  if (keyword === undefined || encoding === undefined) {
    return `${keyword ?? oid}=#${value.encoded.toString('hex')}`
  }
  // A leading byte order mark is kept, or two different subjects would be one principal.
  const text = new TextDecoder(encoding, { ignoreBOM: true })
    .decode(value.content)
    .replaceAll(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replaceAll(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/[ \r]/g, '\\$&'))
  return `${keyword}=${text}`
}

function formatOid(bytes: Buffer): string {
  const arcs: bigint[] = []
  let arc = 0n
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    arcs.push(arc)
    arc = 0n
  }
  // The first number encodes two arcs.
  const [first = 0n, ...rest] = arcs
  const root = first < 80n ? first / 40n : 2n
  return [root, first - root * 40n, ...rest].join('.')
}

/** Splits consecutive values without descending into them. */
function parseDer(bytes: Buffer): DerValue[] {
  const values: DerValue[] = []
  for (let start = 0; start < bytes.length;) {
    const first = bytes[start + 1] ?? 0
    const lengthBytes = first < 0x80 ? 0 : first - 0x80
    const offset = start + 2 + lengthBytes
    if (first === 0x80 || lengthBytes > 4 || offset > bytes.length) throw malformed()
    const end = offset + (lengthBytes === 0 ? first : bytes.readUIntBE(start + 2, lengthBytes))
    if (end > bytes.length) throw malformed()
    const encoded = bytes.subarray(start, end)
    values.push({ tag: encoded.readUInt8(0), content: bytes.subarray(offset, end), encoded })
    start = end
  }
  return values
}

function at(values: readonly DerValue[], index: number): DerValue {
  const value = values[index]
  if (value === undefined) throw malformed()
  return value
}

function malformed(): WireError {
  return new WireError('The client certificate is not valid DER')
}
