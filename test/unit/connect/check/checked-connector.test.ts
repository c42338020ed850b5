import { expect, it } from 'vitest'
import { prepareConnector } from '../../../../connect/check/checked-connector.ts'
import { FILE_SINK } from './check-files.ts'
import { jarOf, kindsOf, messagesOf, resolvedOf, UNRESOLVED } from './rule-inputs.ts'

it.each<[string, string, ...string[]]>([
  ['value.converter', '1'],
  ['value.converter', UNRESOLVED, 'unchecked'],
  ['connector.class', '1', 'unchecked'],
])("judges a converter's version with a jar for %s and the value %s", (name, text, ...expected) => {
  const resolved = resolvedOf(
    { ...FILE_SINK, 'value.converter.plugin.version': text },
    { jars: new Map([[name, jarOf()]]) },
  )
  prepareConnector(resolved)
  expect(kindsOf(resolved)).toEqual(expected)
})

it.each([
  ['JsonConverter', 'strimzi', 'is not a connector'],
  ['', 'strimzi', 'spec.class is missing'],
  ['', 'properties', 'connector.class is missing'],
] as const)('rejects the class "%s" in a %s file', (className, format, message) => {
  const resolved = resolvedOf({ 'connector.class': className })
  expect(
    prepareConnector({ ...resolved, definition: { ...resolved.definition, format } }),
  ).toBeNull()
  expect(messagesOf(resolved)).toContain(message)
})
