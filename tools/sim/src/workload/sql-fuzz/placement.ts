import { createHash } from 'node:crypto'
import type { RecordToSend } from '@ottla/client'
import { partitionForKey } from '@ottla/protocol'
import { type FuzzCase, sourcesOf } from './fuzz-case.ts'
import { type InputRecord, type Source, toKafkaRecord } from './input.ts'
import { listRelations } from './relation.ts'

/** Returns the number of partitions that a topic has while its backlog is written. */
export function firstCountOf({ partitioner }: Source, partitionCount: number): number {
  return partitioner === 'grown' ? Math.max(1, partitionCount - 1) : partitionCount
}

/** Serializes a record, and chooses its partition as the producer of its source does. */
export function place(input: InputRecord, source: Source, partitionCount: number): RecordToSend {
  const record = toKafkaRecord(input, source)
  if (record.key == null) return record
  const key = Buffer.from(record.key as Uint8Array)
  const hashed = source.partitioner === 'other' ? createHash('sha1').update(key).digest() : key
  return { ...record, partition: partitionForKey(hashed, partitionCount) }
}

/** Returns the value of `ksql.source.repartition` with which the results must be right. */
export function chooseRepartition({ query, records, partitionCount }: FuzzCase): 'auto' | 'always' {
  // Without a join, it is enough that each key stays in one partition.
  if (listRelations(query).every(({ inputs }) => inputs.length <= 1)) return 'auto'
  const showsInSample = (source: Source) =>
    records.some(
      (one) =>
        one.source === source.name &&
        one.at < 0 &&
        place(one, source, partitionCount).partition !==
          place(one, { ...source, partitioner: 'java' }, partitionCount).partition,
    )
  return sourcesOf(query).every((one) => one.partitioner !== 'other' || showsInSample(one)) ? 'auto' : 'always'
}
