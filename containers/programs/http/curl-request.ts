import type { ProgramCall } from '../../model/program.ts'
import { splitPair, type Flag, type Flags } from '../flags.ts'
import { requireFile } from '../files.ts'
import { ProgramExit, unsupported } from '../outcome.ts'
import {
  basicAuthorization,
  parseUrl,
  readTlsFiles,
  withHeaders,
  type Request,
} from './transfer.ts'

const MALFORMED_URL = 3
export const READ_ERROR = 26

/** Builds the request for one URL of a command line. */
export function curlRequest(call: ProgramCall, flags: Flags, text: string): Request {
  if (!flags.has('globoff') && /[{}]|\[\w+-\w+\]/.test(text))
    throw unsupported('a curl URL pattern')
  const url = /\s/.test(text) ? null : parseUrl(text)
  if (url === null) throw new ProgramExit(MALFORMED_URL, 'the URL is malformed')

  const data = dataOf(call, flags)
  if (flags.has('get') && data !== undefined) url.search += `${url.search && '&'}${data.toString()}`
  const posted = flags.has('get') ? undefined : data
  const upload = flags.value('upload-file')
  if (upload !== undefined && url.pathname.endsWith('/')) url.pathname += upload.replace(/.*\//, '')

  const methods = [flags.has('head') && 'HEAD', upload && 'PUT', posted && 'POST']
  const [implied = 'GET', other] = methods.filter((each) => typeof each === 'string')
  if (other !== undefined) throw flags.usageError(`the options select both ${implied} and ${other}`)
  const method = flags.value('request') ?? implied
  // Node would send it in upper case, and succeed where curl's request is rejected.
  if (/[a-z]/.test(method)) throw unsupported(`the HTTP method "${method}"`)

  const [cert, passphrase = flags.value('pass')] = splitPair(flags.value('cert') ?? '', ':')
  const ca = flags.value('cacert') ?? call.env['CURL_CA_BUNDLE'] ?? call.env['SSL_CERT_FILE']
  const files = readTlsFiles(call, { ca, cert: cert || undefined, key: flags.value('key') })
  return {
    url,
    method,
    headers: headersOf(call, flags, url, posted !== undefined),
    body: upload === undefined ? posted : readInput(call, upload),
    tls: { ...files, passphrase, rejectUnauthorized: !flags.has('insecure') },
    timeoutMs: flags.durationMs('max-time'),
    isProbe: flags.has('head') || flags.value('output') === '/dev/null',
  }
}

export function readInput(call: ProgramCall, path: string): Buffer {
  return path === '-' ? call.stdin : requireFile(call, path, READ_ERROR)
}

function headersOf(call: ProgramCall, flags: Flags, url: URL, isPost: boolean): Request['headers'] {
  const json = flags.value('json') === undefined ? null : 'application/json'
  const token = flags.value('oauth2-bearer')
  const defaults = {
    'user-agent': flags.value('user-agent') ?? 'curl',
    accept: json ?? '*/*',
    ...basicAuthorization(url, flags.value('user')),
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(isPost && { 'content-type': json ?? 'application/x-www-form-urlencoded' }),
  }

  const lines = flags
    .values('header')
    .flatMap((line) =>
      line.startsWith('@') ? readInput(call, line.slice(1)).toString().split('\n') : line,
    )
  return withHeaders(defaults, lines)
}

function dataOf(call: ProgramCall, flags: Flags): Buffer | undefined {
  const parts: Buffer[] = []
  for (const flag of flags.given.filter(({ name }) => name === 'json' || name.startsWith('data'))) {
    if (parts.length > 0 && flag.name !== 'json') parts.push(Buffer.from('&'))
    parts.push(partOf(call, flag))
  }
  return parts.length === 0 ? undefined : Buffer.concat(parts)
}

function partOf(call: ProgramCall, { name, value }: Flag): Buffer {
  if (name === 'data-urlencode') return Buffer.from(encodeField(call, value))
  if (name === 'data-raw' || !value.startsWith('@')) return Buffer.from(value)

  const content = readInput(call, value.slice(1))
  if (name === 'json' || name === 'data-binary') return content
  return Buffer.from(content.toString('latin1').replaceAll(/[\r\n]/g, ''), 'latin1')
}

/** `content`, `[name]=content` or `[name]@file`. */
function encodeField(call: ProgramCall, field: string): string {
  const isFile = !field.includes('=') && field.includes('@')
  const [first, rest] = splitPair(field, isFile ? '@' : '=')
  const content = isFile ? readInput(call, rest ?? '').toString() : (rest ?? first)

  const encoded = new URLSearchParams({ '': content }).toString().slice(1)
  return rest === undefined || first === '' ? encoded : `${first}=${encoded}`
}
