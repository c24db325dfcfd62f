/** Records, settings and contexts for the tests that need no database. */

import {
  type SettingsOf,
  type SettingsShape,
  type SinkRecord,
  type SourceContext,
  type SourcePosition,
  sourceContext,
  sourceRecord,
} from '@ottla/connect'
import { formatGap, freeTextGap, type GapCode, gapKinds } from '@ottla/platform/gaps'
import { expect } from 'vitest'
import { z } from 'zod'

export const hex = (digits: string): Buffer => Buffer.from(digits.replace(/\s/g, ''), 'hex')

/** Checks one row of a table of cases. A regular expression stands for an error with such a message. */
export function expectOutcome(work: () => unknown, expected: unknown): void {
  if (expected instanceof RegExp) expect(work).toThrow(expected)
  else expect(work()).toEqual(expected)
}

/** Returns the defaults of a plug-in's settings with some changes. Settings without a default are undefined. */
export function settingsOf<Shape extends SettingsShape>(shape: Shape, changes: object = {}): SettingsOf<Shape> {
  const defaults = Object.entries(shape).map(([name, type]) => [name, z.safeParse(type, undefined).data])
  return { ...Object.fromEntries(defaults), 'topic.prefix': 'db', ...changes }
}

export function sinkRecord(given: Partial<SinkRecord> = {}): SinkRecord {
  const { topic = 't', partition = 0, offset = 0 } = given
  const original = { originalTopic: topic, originalPartition: partition, originalOffset: offset }
  return {
    ...sourceRecord({ topic }),
    kind: 'sink',
    timestampType: 'CreateTime',
    partition,
    offset,
    ...original,
    ...given,
  }
}

export interface TestContext extends SourceContext {
  /** The time of both clocks. A sleep ends at once, and adds its duration. */
  readonly time: { ms: number }
  readonly warnings: Record<string, unknown>[]
}

export function testContext(given: Partial<SourceContext> = {}): TestContext {
  const { logger, platform, ...rest } = sourceContext(given)
  const time = { ms: 1000 }
  const warnings: TestContext['warnings'] = []
  const warn = (fields: object, message: string) => void warnings.push({ ...fields, message })
  const sleep = async (delayMs: number) => {
    time.ms += delayMs
  }
  const setTimer = platform.clock.setTimer.bind(platform.clock)
  const clock = { ...platform.clock, now: () => time.ms, monotonicMs: () => time.ms, sleep, setTimer }
  return { ...rest, time, warnings, logger: { ...logger, warn, error: warn }, platform: { ...platform, clock } }
}

/** The parts of a context that a worker keeps from one task to the next, with the gaps that they have reported. */
export function testWorker(
  ignored?: GapCode,
): Required<Pick<SourceContext, 'notes' | 'reportGap'>> & Record<'gaps' | 'certainGaps', string[]> {
  const gaps: string[] = []
  const certainGaps: string[] = []
  const stored = new Map<string, SourcePosition>()
  return {
    gaps,
    certainGaps,
    reportGap: (gap, options) => {
      for (const one of typeof gap === 'string' ? [freeTextGap(gap, options?.isCertain ?? true)] : [gap].flat()) {
        if (one.code === ignored) continue
        gaps.push(formatGap(one))
        if (gapKinds[one.code].isCertain) certainGaps.push(formatGap(one))
      }
    },
    notes: { read: async (name) => stored.get(name) ?? null, store: async (name, note) => void stored.set(name, note) },
  }
}
