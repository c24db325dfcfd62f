import type { KafkaStreamsOptions } from '@ottla/streams'
import { TIME_HEADER_SETTING } from '../../catalog/command.ts'
import { listSteps, type Step } from '../../catalog/query-plan.ts'
import type { Source } from '../../catalog/source.ts'
import { ZONE_OFFSET_MS_MAX } from '../../run/timestamps.ts'
import type { ServiceContext } from '../service-context.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'
import { maxTimestampAheadOf } from './processing-logs.ts'
import { hasWindow } from './query-chain.ts'

/** Decides where a query writes event times, and how far ahead of the clock they may be. A push query has no `target`. */
export function chooseTimeOptions(
  { isWrittenTopic }: ServiceContext,
  settings: SqlSettings,
  step: Step | undefined,
  target: Source | undefined,
): Partial<KafkaStreamsOptions> {
  const mayBeLocal = ({ declaration, timestamp, topic }: Source) =>
    declaration !== undefined &&
    (timestamp === undefined
      ? isWrittenTopic?.(topic)
      : declaration.columns.some(({ name, type }) => name === timestamp.name && !('isInstant' in type)))
  const readsLocalTimes =
    step !== undefined && listSteps(step).some((one) => one.kind === 'source' && mayBeLocal(one.source))
  const chosen = target === undefined && readsLocalTimes ? 'all' : settings.get(TIME_HEADER_SETTING)
  const setsTimestamp = target?.declaration?.columns.some(({ kind }) => kind === 'timestamp')
  const eventTimeHeader = chosen === 'all' && setsTimestamp ? 'internal' : chosen
  const limitMs = maxTimestampAheadOf(settings)
  if (!readsLocalTimes || chosen !== 'all' || settings.isGiven('ksql.streams.max.timestamp.ahead.ms'))
    return { eventTimeHeader, maxTimestampAheadMs: limitMs }
  // Only a window needs a limit, because one wrong year would make all later rows late.
  if (!hasWindow(step)) return { eventTimeHeader }
  return {
    eventTimeHeader,
    maxTimestampAheadMs: limitMs! + ZONE_OFFSET_MS_MAX,
    maxStreamTimeAheadMs: ZONE_OFFSET_MS_MAX,
  }
}
