import type { ClusterChange, ProgramCall } from '../../model/program.ts'
import { KafkaError, type Admin, type Client } from '../../../src/client/index.ts'
import type { Flags } from '../flags.ts'
import { asSuperUser, withClient } from '../kafka/clients.ts'
import { findCluster, parseAddress } from '../network.ts'
import { unsupported, type ProgramOutcome } from '../outcome.ts'
import { readSettings, type RpkSettings } from './profiles.ts'

const MIN_COLUMN_WIDTH = 6
const COLUMN_GAP = 2

export type RpkRow = readonly (string | number | boolean | readonly (string | number)[])[]

export interface RpkCommand {
  /** In the syntax of `FlagSyntax.options`. */
  readonly options?: string
  readonly minArguments?: number
  readonly change?: ClusterChange
  /** A failure throws `ProgramExit`. */
  readonly run: (rpk: RpkCall) => Promise<void>
}

/** One rpk command, with its connections and output. */
export class RpkCall {
  readonly call: ProgramCall
  readonly flags: Flags
  readonly outcome: ProgramOutcome
  #settings: RpkSettings | null = null

  constructor(call: ProgramCall, flags: Flags, outcome: ProgramOutcome) {
    this.call = call
    this.flags = flags
    this.outcome = outcome
  }

  setting(name: string): string | undefined {
    this.#settings ??= readSettings(this.call, this.flags)
    return this.#settings.get(name)
  }

  /** An API without addresses is on the host of the first broker, or else of the admin API. */
  hosts(name: string, port: number): string[] {
    const other = this.setting('brokers') ?? this.setting('admin.hosts') ?? '127.0.0.1'
    const hosts = this.setting(name) ?? parseAddress(other.replace(/,.*/, ''), port).host
    return hosts.split(',').map((host) => (/:\d+\/?$/.test(host) ? host : `${host}:${port}`))
  }

  withKafka(run: (admin: Admin, client: Client) => Promise<void>): Promise<void> {
    if (this.setting('tls.insecure_skip_verify') === 'true')
      throw unsupported('tls.insecure_skip_verify')

    const username = this.setting('user')
    const mechanism = this.setting('sasl.mechanism')?.toUpperCase() || 'SCRAM-SHA-256'
    const tls = {
      ca: this.setting('tls.ca'),
      cert: this.setting('tls.cert'),
      key: this.setting('tls.key'),
    }
    const settings = {
      clientId: 'rpk',
      brokers: this.hosts('brokers', 9092).join(','),
      sasl: username ? { mechanism, username, password: this.setting('pass') ?? '' } : null,
      tls: this.setting('tls.enabled') === 'true' || tls.ca || tls.cert ? tls : null,
    }
    return withClient(this.call, settings, (client) => run(client.admin(), client))
  }

  withAdminApi(run: (admin: Admin) => Promise<void>): Promise<void> {
    return asSuperUser(this.call, this.findAdminApi().superUser, run)
  }

  findAdminApi(): ReturnType<typeof findCluster> {
    const addresses = this.hosts('admin.hosts', 9644).map((text) => parseAddress(text, 9644))
    return findCluster(this.call, 'redpanda-admin', addresses)
  }

  print(line: string): void {
    this.call.stdout(`${line}\n`)
  }

  /** Prints `value` for `--format json`, and otherwise the text. */
  printAs(value: unknown, text: string): void {
    const format = this.flags.value('format') ?? 'text'
    if (format !== 'json' && format !== 'text') throw unsupported(`rpk --format ${format}`)
    this.print(format === 'json' ? JSON.stringify(value) : text)
  }

  /** A single section has no title. */
  printSections(sections: ReadonlyMap<string, string>): void {
    for (const [title, text] of sections)
      this.print(sections.size > 1 ? `${section(title, text)}\n` : text)
  }
}

export function section(title: string, text: string): string {
  return `${title}\n${'='.repeat(title.length)}\n${text}`
}

export function table(rows: readonly RpkRow[]): string {
  const cells = rows.map((row) =>
    row.map((cell) => (typeof cell === 'object' ? `[${cell.join(' ')}]` : String(cell))),
  )
  const widths = (cells[0] ?? []).map((_, column) =>
    cells.reduce(
      (width, row) => Math.max(width, (row[column]?.length ?? 0) + COLUMN_GAP),
      MIN_COLUMN_WIDTH,
    ),
  )
  return cells
    .map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('')
        .trimEnd(),
    )
    .join('\n')
}

/** Returns the broker's error for one item of a request, which rpk prints in a table. */
export async function rejectionOf(request: Promise<unknown>): Promise<KafkaError | null> {
  try {
    await request
    return null
  } catch (error) {
    if (error instanceof KafkaError && !error.code.includes('SASL')) return error
    throw error
  }
}

export function errorText({ code, message }: KafkaError): string {
  return `${code}: ${message}`
}

/** Parses `key=value` or `key:value` options. */
export function pairsOf(flags: Flags, option: string): [string, string][] {
  return flags.values(option).map((text) => {
    const [, key, value] = /^([^:=]*)[:=](.*)$/s.exec(text)?.map((part) => part.trim()) ?? []
    if (!key || !value) throw flags.usageError(`--${option} "${text}" is not a key=value pair`)
    return [key, value]
  })
}
