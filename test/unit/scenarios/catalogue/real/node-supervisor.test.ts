import { beforeEach, describe, expect, it } from 'vitest'
import { NodeSupervisor } from '../../../../../scenarios/catalogue/real/node-supervisor.ts'
import { ProcessNodeStub } from '../../../../support/simulator/process-node-stub.ts'

let failures: string[]
let supervisor: NodeSupervisor
let node: ProcessNodeStub

beforeEach(() => {
  failures = []
  supervisor = new NodeSupervisor(({ name }, error) => {
    failures.push(`${name}: ${String(error)}`)
  })
  node = new ProcessNodeStub('n1')
})

describe('NodeSupervisor', () => {
  it('reports a start that fails without a fault', async () => {
    supervisor.start(node)
    expect(supervisor.starting).toBe('n1')
    node.fail('no disk')
    await node.settled()
    expect(failures).toEqual(['n1: Error: no disk'])
    expect(supervisor.starting).toBeNull()
  })

  it.each(['kill', 'shutDown'] as const)(
    'does not report a start that %s interrupted, and can restart the node',
    async (end) => {
      supervisor.start(node)
      await supervisor[end](node)
      expect(failures).toEqual([])
      expect(supervisor.starting).toBeNull()
      supervisor.start(node)
      node.serve()
      await node.settled()
      expect(node.isUp).toBe(true)
      expect(node.starts).toBe(2)
      await node.kill()
      supervisor.start(node)
      node.fail('port in use')
      await node.settled()
      expect(failures).toEqual(['n1: Error: port in use'])
    },
  )

  it('does not start a node that is starting or up', async () => {
    supervisor.start(node)
    supervisor.start(node)
    node.serve()
    await node.settled()
    supervisor.start(node)
    expect(node.starts).toBe(1)
  })

  it('kills a process that is spawned after the kill, and starts nothing after close', async () => {
    node.isWaiting = true
    supervisor.start(node)
    expect(node.isUp).toBe(false)
    const closing = supervisor.close([node])
    node.beginNow()
    await closing
    expect(node.isUp).toBe(false)
    supervisor.start(node)
    expect(node.starts).toBe(1)
    expect(failures).toEqual([])
  })
})
