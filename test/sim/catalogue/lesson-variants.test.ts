// test/scenarios/lessons.test.ts checks the recordings with the default settings.
import { it } from 'vitest'
import { NODE_LESSONS } from '../../../lessons/node/node-lessons.ts'
import { variantsOf } from '../../../tools/lesson-recordings.ts'
import { checkRecording } from '../../support/lessons/live-lessons.ts'

for (const lesson of NODE_LESSONS) {
  it.concurrent.for(variantsOf(lesson).slice(1))(
    `has a current recording of ${lesson.name} with %j`,
    async (changes, context) => void (await checkRecording(context, lesson, changes)),
  )
}
