// Deprecated: `exec` of one Kafka tool with a file of this machine. Release 0.3 ran every tool that way.
import { statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { attempt } from '../../src/base/attempt.ts'
import type { ContainerDefinition } from './container-definition.ts'

const TOOL = /^(?:.*\/)?kafka-([a-z0-9-]+)(?:\.sh)?$/
const ADDRESS = /(?<=^|^--[\w-]+=|,)([\w.-]*):(\d{4,5})(?=,|$)/g
const LOCAL_HOSTS = ['localhost', '127.0.0.1', '0.0.0.0', '']

/**
 * Returns the arguments of `kafkette` if the command is one tool, and names a file that exists only
 * on this machine. Otherwise the command runs in the container, and the result is null.
 */
export function findHostTool(
  words: readonly string[],
  { files, hostname, aliases }: ContainerDefinition,
  toHostPort: (port: number) => number,
): string[] | null {
  const [program = '', ...args] = withoutShell(words)
  const tool = TOOL.exec(program)?.[1]

  const isCopied = (path: string): boolean =>
    files.some(({ target }) => `${path}/`.startsWith(target.replace(/\/?$/, '/')))
  const paths = args.map((arg) => arg.replace(/^--[\w.-]+=/, ''))
  if (tool === undefined || !paths.some((path) => isHostFile(path) && !isCopied(path))) return null

  const ownHosts = new Set([...LOCAL_HOSTS, hostname, ...aliases])
  const translate = (address: string, host: string, port: string): string =>
    ownHosts.has(host) ? `localhost:${toHostPort(Number(port))}` : address
  return [tool, ...args.map((arg) => arg.replaceAll(ADDRESS, translate))]
}

function isHostFile(path: string): boolean {
  return isAbsolute(path) && attempt(() => statSync(path).isFile()) === true
}

function withoutShell(words: readonly string[]): readonly string[] {
  const [shell = '', flag, script = '', ...rest] = words
  const isWrapped = /(^|\/)(ba)?sh$/.test(shell) && flag === '-c' && rest.length === 0
  return isWrapped && /^[\w ./:=,-]+$/.test(script) ? script.trim().split(/\s+/) : words
}
