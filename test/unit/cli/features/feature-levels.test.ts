import { describe, expect, it } from 'vitest'
import {
  featureDependencies,
  levelsOfRelease,
  metadataLevel,
  parseFeatureLevel,
  versionMapping,
} from '../../../../cli/features/feature-levels.ts'
import { metadataName } from '../../../../src/base/feature-levels.ts'
import { SUPPORTED_FEATURES } from '../../../../broker/metadata/features.ts'

describe('levels of features', () => {
  it('have the names of releases, a short name meaning the last of its release', () => {
    expect(metadataName(30)).toBe('4.3-IV0')
    expect(['3.3', '3.7-IV2', '3.7', '4.2-IV0', '4.2'].map(metadataLevel)).toEqual([
      7, 17, 19, 28, 29,
    ])
    expect(metadataLevel('3.9.1')).toBe(21)
    expect(metadataLevel('4.4')).toBe(33)
    expect(() => metadataLevel('4.5')).toThrow(/^Unknown metadata\.version '4\.5'\. Supported/)
  })

  it('match the defaults of a release', () => {
    expect(versionMapping('4.0').slice(0, 3)).toEqual([
      'metadata.version=25 (4.0)',
      'kraft.version=1',
      'transaction.version=2',
    ])
    expect(versionMapping('4.3')).toContain('share.version=1')
    expect(versionMapping('4.4-IV0')).toContain('share.version=2')
  })

  it("include every level that Kafkette's nodes support", () => {
    const known = new Map(levelsOfRelease(null).map(({ name, level }) => [name, level]))
    for (const { name, maxSupportedVersion } of SUPPORTED_FEATURES) {
      expect([name, known.get(name)]).toEqual([name, maxSupportedVersion])
    }
  })

  it('may have dependencies', () => {
    const of = (text: string): readonly string[] => featureDependencies(parseFeatureLevel(text))
    expect(of('group.version=1')).toEqual(['group.version=1 has no dependencies.'])
    expect(of('eligible.leader.replicas.version=1')[1]).toBe('    metadata.version=23 (4.0-IV1)')
    expect(() => of('nope=1')).toThrow('Unknown feature: nope')
    expect(() => of('share.version=3')).toThrow('No feature:share.version with feature level 3')
    expect(() => of('share.version')).toThrow('equals sign not found.')
  })
})
