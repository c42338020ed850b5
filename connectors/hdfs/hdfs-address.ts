export interface HdfsAddress {
  /** The NameNode's HTTP server. */
  readonly origin: string
  /** The path of the URL, without a trailing slash. */
  readonly root: string
}

/** Ports that Hadoop uses for RPC by convention. WebHDFS is on another port. */
const RPC_PORTS = new Set(['', '8020', '9000', '9820'])
const HTTP_PORT = '9870'
const HTTPS_PORT = '9871'

/** Returns null unless the text is an hdfs://, webhdfs:// or swebhdfs:// URL with one host. */
export function parseHdfsUrl(text: string): HdfsAddress | null {
  const url = /^(?:s?web)?hdfs:\/\/[^@?#%,]+$/i.test(text) ? URL.parse(text) : null
  if (url === null || url.hostname === '') return null
  const isSecure = url.protocol === 'swebhdfs:'
  const hasHttpPort = url.protocol === 'hdfs:' ? !RPC_PORTS.has(url.port) : url.port !== ''
  const port = hasHttpPort ? url.port : isSecure ? HTTPS_PORT : HTTP_PORT
  const origin = `${isSecure ? 'https' : 'http'}://${url.hostname}:${port}`
  if (!URL.canParse(origin)) return null
  return { origin, root: decodeURIComponent(url.pathname).replace(/\/+$/, '') }
}
