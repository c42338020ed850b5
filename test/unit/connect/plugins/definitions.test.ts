// Goal: forms that are made for Kafka Connect show the built-in plugins as they know them. Method: the vectors hold what a
// Java worker tells of their settings (tools/connect-vectors), but for the documentation.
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
