import type { FramePatch } from '../model/frame-patch.ts'
import type { GroupState } from '../model/frame.ts'
import type { Recording } from '../model/recording.ts'
import type { MessageState } from '../../failures/history/traffic.ts'

const NOTE = 'As in the report, times count from the start of the fault schedule.'

/** Makes all times count from the outcome's `originMs`. Earlier times become negative. */
export function shiftRecording(recording: Recording): Recording {
  const { originMs = 0, ...outcome } = recording.outcome
  if (originMs === 0) return recording
  const shift = (ms: number): number => Math.round((ms - originMs) * 1000) / 1000
  const shifted = <Item extends { readonly atMs: number }>(item: Item): Item => ({
    ...item,
    atMs: Math.round(item.atMs - originMs),
  })
  const shiftLists = ({ groups, messages }: FramePatch['lists']): FramePatch['lists'] => ({
    ...(groups && {
      groups: {
        ...groups,
        changed: (groups.changed as readonly GroupState[]).map((group) => ({
          ...group,
          rebalances: group.rebalances.map(shifted),
        })),
      },
    }),
    ...(messages && {
      messages: {
        ...messages,
        changed: (messages.changed as readonly MessageState[]).map((message) => ({
          ...message,
          sentMs: shift(message.sentMs),
          arrivalMs: shift(message.arrivalMs),
        })),
      },
    }),
  })
  const { violationMs, timeline } = outcome
  return {
    ...recording,
    steps: recording.steps.map(({ patch, feed }) => ({
      patch: { ...shifted(patch), lists: { ...patch.lists, ...shiftLists(patch.lists) } },
      feed: feed.map(shifted),
    })),
    outcome: {
      ...outcome,
      violationMs: violationMs === null ? null : shift(violationMs),
      timeline: timeline.map(shifted),
    },
    notes: [...recording.notes, NOTE],
  }
}
