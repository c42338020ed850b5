import { RequestError } from '../../../connect/api/errors.ts'
import type { Herder } from '../../../connect/herder/herder.ts'

/** A herder with scripted methods. All other methods fail with 404. */
export function scriptedHerder(answers: Partial<Herder>): Herder {
  return new Proxy(answers as Herder, {
    get: (target, name) => {
      const answer = Reflect.get(target, name) as unknown
      if (answer !== undefined) return answer
      if (name === 'stage') return () => null
      return () => {
        throw new RequestError(404, `${String(name)} has no answer`)
      }
    },
  })
}
