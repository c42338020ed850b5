import { writeFileSync } from 'node:fs'
import { lazy } from '../../fixture/internal.ts'

export async function writePage(path: string, startLesson: string | undefined): Promise<void> {
  const { renderPlayground } = await lazy.page()
  writeFileSync(path, renderPlayground({ title: 'Playground', startLesson }, ''))
}
