import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { parseJsonSchema } from '../../../../../../platform/registry/formats/json/json-schema.ts'
import type { ParsedSchema } from '../../../../../../platform/registry/formats/schema-format.ts'

const STRING = { type: 'string' }

function parse(schema: unknown, imports: Record<string, unknown> = {}): ParsedSchema {
  return parseJsonSchema(typeof schema === 'string' ? schema : JSON.stringify(schema), {
    imports: Object.entries(imports).map(([name, each]) => ({ name, text: JSON.stringify(each) })),
  })
}

describe('parsing a JSON Schema', () => {
  it('resolves a URL only through a reference with that name', async () => {
    let requests = 0
    const server = createServer((_request, response) => response.end(`${(requests += 1)}`))
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/name.json`
    expect(() => parse({ $ref: url })).toThrow(/never fetched/)
    expect(() => parse({ $schema: url, $ref: url }, { [url]: STRING }).encode(1)).toThrow(/string/)
    // This request is the first that the server receives.
    expect(await (await fetch(url)).text()).toBe('1')
  })
})
