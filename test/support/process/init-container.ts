import { PROGRAMS } from '../../../cli/container-tools/index.ts'
import type { Destination, ProgramCall, ProgramResult } from '../../../containers/model/program.ts'
import { present } from '../../../src/base/assert.ts'

export interface ProgramRun extends ProgramResult {
  readonly out: string
  readonly err: string
  readonly warnings: readonly string[]
  readonly sleepsMs: readonly number[]
  readonly commands: readonly (readonly string[])[]
}

/** Runs init programs without a shell. `db` is a skipped service, and `*.invalid` is external. */
export class InitContainer {
  readonly files: Map<string, string | Buffer> = new Map()
  readonly destinations: Map<string, Destination> = new Map()

  /** Makes a server reachable as `name`, and at the address that it advertises. */
  serve(name: string, kind: 'broker' | 'connect' | 'registry', url: string): void {
    const { host, hostname, port } = new URL(url.includes('//') ? url : `tcp://${url}`)
    const translate = (_: string, body: Buffer): Buffer => body
    const destination = { kind, translate, address: { host: hostname, port: Number(port) } }
    this.destinations.set(name, destination).set(host, destination)
  }

  /** Splits the line at spaces, except in single quotes. */
  async run(
    line: string,
    { stdin = '', ...overrides }: Partial<Omit<ProgramCall, 'stdin'>> & { stdin?: string } = {},
  ): Promise<ProgramRun> {
    const [name = '', ...args] = [...line.matchAll(/(?:'[^']*'|[^\s'])+/g)].map(([word]) =>
      word.replaceAll("'", ''),
    )
    const output = { out: '', err: '' }
    const warnings: string[] = []
    const sleepsMs: number[] = []
    const commands: (readonly string[])[] = []

    const result = await present(
      PROGRAMS[name],
      name,
    )({
      args,
      image: null,
      env: {},
      stdin: Buffer.from(stdin),
      stdout: (data) => void (output.out += data.toString()),
      stderr: (text) => void (output.err += text),
      readFile: (path) => {
        const content = this.files.get(path)
        if (content !== undefined) return Buffer.from(content)
        throw Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' })
      },
      writeFile: (path, data) => Promise.resolve(void this.files.set(path, data.toString())),
      resolve: ({ host, port }) => {
        if (host === 'db') return { kind: 'skipped', service: host }
        return (
          this.destinations.get(`${host}:${port}`) ?? {
            kind: host.endsWith('.invalid') ? 'external' : 'closed',
          }
        )
      },
      sleep: (delayMs) => Promise.resolve(void sleepsMs.push(delayMs)),
      exec: (words) => {
        commands.push(words)
        return Promise.resolve(0)
      },
      skip: (problem) => {
        throw new Error(problem)
      },
      warn: (message) => void warnings.push(message),
      signal: new AbortController().signal,
      ...overrides,
    })
    return { ...result, ...output, warnings, sleepsMs, commands }
  }
}
