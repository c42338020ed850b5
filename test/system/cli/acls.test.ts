// test/comparison/cli checks that the output and the errors match Apache Kafka's tool.
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { aclsTool } from '../../../cli/commands/acls.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { eventually } from '../../support/eventually.ts'
import { runLine, type ToolOutcome } from '../../support/process/tool-run.ts'

let cluster: Cluster

function acls(line: string, input = ''): Promise<ToolOutcome> {
  const tool = aclsTool(() => Readable.from([input]))
  return runLine(tool, `--bootstrap-server ${cluster.bootstrapServers} ${line}`)
}

/** Waits until the user's ACLs are these, as `resource operation`. */
function expectAcls(user: string, expected: readonly string[]): Promise<unknown> {
  return eventually(async () => {
    const { out } = await acls(`--list --principal User:${user}`)
    const found = out.split('\n\n').flatMap((block) => {
      const name = /name=([^,]+)/.exec(block)?.[1]
      return [...block.matchAll(/operation=(\w+)/g)].map((match) => `${name} ${match[1]}`)
    })
    expect(found).toEqual(expected)
  })
}

beforeAll(async () => {
  cluster = await startCluster({
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  })
})

afterAll(() => cluster.stop())

describe('kafkette acls', () => {
  it('adds the ACLs of a consumer once, and removes them', async () => {
    const selection = '--allow-principal User:alice --consumer --topic orders --group shipping'
    expect((await acls(`--add ${selection}`)).out).toContain('Adding ACLs')
    await expectAcls('alice', ['shipping READ', 'orders DESCRIBE', 'orders READ'])
    expect((await acls(`--add ${selection}`)).out).toMatch(/^(Acl .* already exists\.\n){3}$/)
    expect(await acls(`--remove --force ${selection}`)).toEqual({ code: 0, out: '', err: '' })
    await expectAcls('alice', [])
  })

  it('asks before each removal, and stops when the input ends', async () => {
    const topics = '--topic a --topic b --topic c'
    await acls(`--add --allow-principal User:bob ${topics}`)
    const { code, out } = await acls(`--remove ${topics}`, 'n\r\nY\r\n')
    expect(out.match(/Are you sure you want to delete all ACLs/g)).toHaveLength(3)
    expect(out).toContain('Use --force in scripts')
    expect(code).toBe(1)
    await expectAcls('bob', ['a ALL', 'c ALL'])
  })

  it('rejects an operation that the resource type does not have', async () => {
    const { code, err } = await acls('--add --allow-principal User:a --group g --operation Write')
    expect(err).toMatch(/^ResourceType GROUP only supports operations \[READ, /)
    expect(code).toBe(1)
  })
})
