import { readMapping, requireFile } from '../files.ts'
import { ProgramExit } from '../outcome.ts'
import { applyEntries, Profiles, settingsOfProfile } from './profiles.ts'
import type { RpkCall, RpkCommand } from './rpk-call.ts'

export const PROFILE_COMMANDS: Readonly<Record<string, RpkCommand>> = {
  'profile create': { ...editing(create), options: 'set|s= from-profile= description|d=' },
  'profile use': editing(use),
  'profile set': editing(set),
}

function editing(edit: (profiles: Profiles, rpk: RpkCall) => void): RpkCommand {
  return {
    minArguments: 1,
    run: async (rpk) => {
      const profiles = new Profiles(rpk.call, rpk.flags)
      edit(profiles, rpk)
      await profiles.save()
      rpk.print(`The current profile is "${profiles.current}".`)
    },
  }
}

function create(profiles: Profiles, { call, flags }: RpkCall): void {
  const [name = ''] = flags.positionals
  if (profiles.byName.has(name)) throw new ProgramExit(1, `profile "${name}" already exists`)

  const source = flags.value('from-profile')
  let base = profiles.byName.get(source ?? '')
  if (source !== undefined && base === undefined) {
    requireFile(call, source)
    base = settingsOfProfile(readMapping(call, source))
  }

  profiles.byName.set(name, applyEntries(new Map(base), flags.values('set')))
  profiles.current = name
}

function use(profiles: Profiles, { flags }: RpkCall): void {
  const [name = ''] = flags.positionals
  profiles.get(name)
  profiles.current = name
}

function set(profiles: Profiles, { flags }: RpkCall): void {
  const words = flags.positionals
  applyEntries(profiles.get(profiles.current), words[0]?.includes('=') ? words : [words.join('=')])
}
