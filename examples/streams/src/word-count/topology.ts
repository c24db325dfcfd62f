import { json, string, topic } from '@ottla/client'
import { StreamsBuilder, type Topology } from '@ottla/streams'

export const lines = topic('lines', { key: string(), value: string() })
export const wordCounts = topic('word-counts', { key: string(), value: json<number>() })

export const topics = [lines, wordCounts]
export const stores = ['counts']

export function topology(): Topology {
  const builder = new StreamsBuilder()
  builder
    .stream(lines, { tombstones: 'skip' })
    .flatMapValues((line: string | null) => line?.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? [], {
      value: string(),
    })
    .groupBy((_, word) => word, string())
    .count({ store: 'counts' })
    .toStream()
    .to(wordCounts)
  return builder.build()
}
