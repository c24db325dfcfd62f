import { formatGap, type Gap } from '@ottla/platform/gaps'
import { sinkContext } from '../define/context.ts'
import { type SinkRecord, type SourcePosition, sourceRecord } from '../record.ts'

export function sinkRecord(given: Partial<SinkRecord> = {}): SinkRecord {
  const { topic = 't', partition = 0, offset = 0 } = given
  const position = { partition, offset, originalTopic: topic, originalPartition: partition, originalOffset: offset }
  return { ...sourceRecord({ topic }), kind: 'sink', timestampType: 'CreateTime', ...position, ...given }
}

/** A context with notes, a list of the reported gaps, and a clock that the test sets. */
export function testContext() {
  const { platform } = sinkContext()
  const stored = new Map<string, SourcePosition>()
  const time = { ms: 0 }
  const gaps: string[] = []
  const context = sinkContext({
    platform: { ...platform, clock: { ...platform.clock, monotonicMs: () => time.ms } },
    notes: { read: async (name) => stored.get(name) ?? null, store: async (name, note) => void stored.set(name, note) },
    reportGap: (gap) => void gaps.push(`${(gap as Gap).code} ${formatGap(gap as Gap)}`),
  })
  return { ...context, time, gaps }
}
