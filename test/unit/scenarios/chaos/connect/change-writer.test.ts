import { expect, it } from 'vitest'
import { ChangeLog } from '../../../../../scenarios/chaos/connect/systems/tables/change-log.ts'
import { ChangeWriter } from '../../../../../scenarios/chaos/connect/systems/tables/change-writer.ts'
import type { Flow } from '../../../../../scenarios/chaos/connect/systems/tables/table-flow.ts'
import { parseType } from '../../../../../scenarios/chaos/connect/systems/tables/table-shape.ts'

/** A table without a sink, whose rows may reference those of `parent`. */
function tableOf(parent?: Flow): Flow {
  const fields = ['id', 'item'].map((name) => ({
    name,
    type: parseType('text', 'postgres'),
    column: {},
    isUnique: name === 'id',
    isCompared: true,
    generate: ({ id }: { id: number }) => String(id),
  }))
  const accept = async () => undefined

  return {
    fields,
    identity: fields.slice(0, 1),
    links: parent ? [{ key: { columns: ['parent'], parentColumns: ['id'] }, parent }] : [],
    limits: {},
    destinations: [],
    untraceableReason: null,
    origin: {
      shape: { columns: [] },
      addParents: accept,
      insert: accept,
      update: accept,
      delete: accept,
    },
  } as unknown as Flow
}

it('examines a bounded number of rows for a change, and still changes old ones', async () => {
  const parent = tableOf()
  const log = new ChangeLog()
  const flows = [parent, tableOf(parent)]
  const writer = new ChangeWriter({
    flows,
    log,
    seed: 1,
    hasSource: true,
    mayHaveZombie: () => false,
  })

  let examined = 0
  let mostExamined = 0
  let oldestAge = 0
  for (let id = 1; id <= 4000; id += 1) {
    examined = 0
    const { arrivals, row } = await writer.write(String(id))
    mostExamined = Math.max(mostExamined, examined)
    oldestAge = Math.max(oldestAge, id - Number(row.changes[0]!.id))

    Object.defineProperty(arrivals, 'size', { get: () => ++examined })
  }

  expect(log.rowsOf(parent).length).toBeGreaterThan(900)
  expect(mostExamined).toBeLessThan(900)
  expect(oldestAge).toBeGreaterThan(3000)
})
