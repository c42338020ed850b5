// The built-in plugins have the same config definitions as Kafka's, apart from documentation, so
// that Kafka Connect UIs can show them. tools/connect-vectors recorded the vectors.
import { describe, expect, it } from 'vitest'
import { definitionOf, ownSettings } from '../../../../connect/config/plugin-settings.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { readVectors } from '../../../support/connect/connect-vectors.ts'

const vectors = readVectors<Readonly<Record<string, readonly unknown[]>>>('definitions')

describe('the settings of a built-in plugin', () => {
  it.each(Object.entries(vectors))('%s', (className, theirs) => {
    const plugin = builtinPlugins.find((each) => each.className === className)!
    const definitions = ownSettings(plugin).map((key) => definitionOf(key))
    expect(definitions.filter(({ documentation }) => documentation === '')).toEqual([])
    expect(definitions).toEqual(theirs.map((each) => expect.objectContaining(each as object)))
  })
})
