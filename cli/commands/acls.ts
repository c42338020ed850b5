import {
  aclCodeName,
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  type AclBinding,
} from '../../src/base/acl.ts'
import { ANY_ACL, type Admin } from '../../src/client/index.ts'
import { ACL_OPTIONS, checkAclOptions } from '../acls/acl-options.ts'
import {
  patternsOf,
  patternTypeOf,
  principalsOf,
  selectionsOf,
  type AclEntry,
  type AclPattern,
} from '../acls/acl-selection.ts'
import { nodesOf } from '../command-config.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { executionMessage, ToolError, UsageError, withCallName } from '../tool-errors.ts'
import { toolHost } from '../tool-host.ts'
import { createInterface, type Interface } from 'node:readline'

/** Reads answers line by line. The input is not touched until the first question. */
class LinePrompt {
  readonly #openInput: () => NodeJS.ReadableStream
  #reader: Interface | null = null
  #lines: AsyncIterator<string> | null = null

  constructor(openInput: () => NodeJS.ReadableStream) {
    this.#openInput = openInput
  }

  /** Returns null at the end of the input. */
  async next(): Promise<string | null> {
    this.#reader ??= createInterface({ input: this.#openInput(), crlfDelay: Infinity })
    this.#lines ??= this.#reader[Symbol.asyncIterator]()
    const line = await this.#lines.next()
    return line.done === true ? null : line.value
  }

  close(): void {
    this.#reader?.close()
  }
}

/** `openInput` supplies the answers to the prompts of `--remove`. */
export function aclsTool(
  openInput: () => NodeJS.ReadableStream = () => toolHost().stdin,
): KafkaTool {
  return {
    name: 'acls',
    summary: 'Add, remove and list ACLs (kafka-acls.sh).',
    about: 'This tool helps to manage acls on kafka.',
    options: ACL_OPTIONS,
    isHelpAfterSyntaxError: true,
    check: (options, io) => {
      checkAclOptions(options)
      if (options.has('command-config') && options.values('command-config').length === 0) {
        io.out('Did not load any properties since the property file is not specified')
      }
    },
    connection: nodesOf,
    run: (admin, options, io) => {
      if (options.has('add')) return add(admin, options, io)
      if (options.has('list')) return list(admin, options, io)
      const prompt = new LinePrompt(openInput)
      return remove(admin, options, io, prompt).finally(() => prompt.close())
    },
    report: (error, _phase, io) => {
      io.out(`Error while executing ACL command: ${executionMessage(error)}`)
    },
  }
}

async function add(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const type = aclCodeName(AclPatternType, patternTypeOf(options))
  if (type === 'ANY' || type === 'MATCH') {
    throw new UsageError(
      `A '--resource-pattern-type' value of '${type}' is not valid when adding acls.`,
    )
  }
  const selections = selectionsOf(options)
  if (selections.some(({ entries }) => entries.length === 0)) {
    throw new UsageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  }
  for (const { pattern, entries } of selections) {
    const existing = new Set((await describe(admin, pattern)).map(entryText))
    const resource = patternText(pattern)
    for (const entry of entries.map(entryText).filter((text) => existing.has(text))) {
      io.out(`Acl (pattern=${resource}, entry=${entry}) already exists.`)
    }
    const added = entries.filter((entry) => !existing.has(entryText(entry)))
    if (added.length === 0) continue
    io.out(`Adding ACLs for resource \`${resource}\`: \n ${entryLines(added)}\n`)
    const bindings = added.map((entry) => ({ ...pattern, ...entry }))
    await withCallName('createAcls', admin.acls.create(bindings))
  }
}

async function remove(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
  prompt: LinePrompt,
): Promise<void> {
  for (const { pattern, entries } of selectionsOf(options)) {
    const isAll = entries.length === 0
    if (!options.has('force')) {
      const what = isAll ? 'delete all ACLs for' : `remove ACLs: \n ${entryLines(entries)}\n from`
      io.out(`Are you sure you want to ${what} resource filter \`${patternText(pattern)}\`? (y/n)`)
      const answer = await prompt.next()
      if (answer === null) {
        throw new ToolError('Standard input ended without an answer. Use --force in scripts.')
      }
      if (answer.trim().toLowerCase() !== 'y') continue
    }
    const filters = (isAll ? [ANY_ACL] : entries).map((entry) => ({ ...entry, ...pattern }))
    await withCallName('deleteAcls', admin.acls.delete(filters))
  }
}

async function list(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  const patterns = patternsOf(options)
  const principals = principalsOf(options, 'principal')
  const acls: AclBinding[] = []
  for (const pattern of patterns.length === 0 ? [null] : patterns) {
    for (const acl of await describe(admin, pattern)) acls.push(acl)
  }
  if (principals.length === 0) printByResource(acls, io)
  for (const principal of principals) {
    io.out(`ACLs for principal \`${principal}\``)
    const own = acls.filter((acl) => acl.principal === principal)
    printByResource(own, io)
  }
}

function describe(admin: Admin, pattern: AclPattern | null): Promise<readonly AclBinding[]> {
  return withCallName('describeAcls', admin.acls.describe({ ...ANY_ACL, ...pattern }))
}

/** The output is sorted. Kafka's order varies between runs. */
function printByResource(acls: readonly AclBinding[], io: ToolIo): void {
  const byResource = Map.groupBy(acls, patternText)
  for (const [resource, entries] of [...byResource].sort(([a], [b]) => (a < b ? -1 : 1))) {
    io.out(`Current ACLs for resource \`${resource}\`:\n${entryLines(entries)}\n`)
  }
}

function entryLines(entries: readonly AclEntry[]): string {
  return [...new Set(entries.map((entry) => `\t${entryText(entry)}`))].sort().join('\n')
}

function patternText({ resourceType, resourceName, patternType }: AclPattern): string {
  const type = aclCodeName(AclResourceType, resourceType)
  const pattern = aclCodeName(AclPatternType, patternType)
  return `ResourcePattern(resourceType=${type}, name=${resourceName}, patternType=${pattern})`
}

function entryText({ principal, host, operation, permissionType }: AclEntry): string {
  const name = aclCodeName(AclOperation, operation)
  const permission = aclCodeName(AclPermissionType, permissionType)
  return `(principal=${principal}, host=${host}, operation=${name}, permissionType=${permission})`
}
