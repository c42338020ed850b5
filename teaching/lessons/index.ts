/**
 * Defines lessons for `kafkette demo` and its playground.
 *
 * @module kafkette/lesson
 */

// This file must load in a browser, so it imports no Node module.
export { defineLesson, type Lesson, type LessonCluster, type Round } from './api/lesson.ts'
export type { ChosenSettings, Configs, Settings } from './api/settings.ts'
export type {
  LedPartition,
  LessonEnvironment,
  LogOffsets,
  PartitionInfo,
  TopicOptions,
} from './api/environment.ts'
export type { ConsumeOptions, LessonClient, RunningConsumer } from './api/lesson-client.ts'
export type { LessonRecord, NewRecord } from './api/records.ts'
export type {
  ConnectTask,
  LessonConnect,
  LessonEvent,
  LessonFault,
  LessonNode,
} from './api/host.ts'
export type { Observation } from '../model/lesson-state.ts'
export type { CodeSample, RoundCode } from '../model/round-code.ts'
export { count, list } from './api/phrases.ts'
