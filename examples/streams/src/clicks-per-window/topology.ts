import { json, string, topic } from '@ottla/client'
import { StreamsBuilder, TimeWindows, type Topology } from '@ottla/streams'
import { eventTime, type Timed } from '../event-time.ts'

export interface PageMinute {
  readonly minute: string
  readonly clicks: number
}

/** Both topics are keyed by page. */
export const clicks = topic('clicks', { key: string(), value: json<Timed>() })
export const clicksPerMinute = topic('clicks-per-minute', { key: string(), value: json<PageMinute>() })

export const topics = [clicks, clicksPerMinute]
export const stores = ['open-minutes']

export function topology(): Topology {
  const builder = new StreamsBuilder()
  builder
    .stream(clicks, { timestamps: eventTime, tombstones: 'skip' })
    .groupByKey()
    .windowedBy(TimeWindows.ofSizeAndGrace('1m', '10s'))
    .count({ store: 'open-minutes' })
    .suppress({ until: 'windowCloses' })
    .toStream()
    .map(({ key, window }, count) => [key, { minute: new Date(window.startMs).toISOString(), clicks: count! }])
    .to(clicksPerMinute)
  return builder.build()
}
