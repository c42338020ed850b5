import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { applyPatch, EMPTY_FRAME } from '../../dashboard/model/frame-patch.ts'
import { PAGE_DATA_ID, type PageData } from '../../dashboard/model/page-data.ts'
import type { Recording } from '../../dashboard/model/recording.ts'

export function unpack(recording: Recording) {
  let frame = EMPTY_FRAME
  const frames = recording.steps.map(({ patch }) => (frame = applyPatch(frame, patch)))
  return { ...recording, frames, feed: recording.steps.flatMap(({ feed }) => feed) }
}

export function parsePage(html: string) {
  const json = new RegExp(`id="${PAGE_DATA_ID}">(.*)</script>`).exec(html)![1]!
  const { packedRecording: packed, ...page } = JSON.parse(json) as PageData
  const text = packed && gunzipSync(Buffer.from(packed, 'base64')).toString()
  return { ...page, recording: text ? (JSON.parse(text) as Recording) : undefined }
}

export function readReplay(path: string) {
  const { title, recording } = parsePage(readFileSync(path, 'utf8'))
  return { title, ...unpack(recording!) }
}
