import type { Client, ProducerOptions, RecordToProduce } from '@ottla/client'
import { chosenPartitions } from '../consume/read-plan.ts'
import { InputError } from '../errors/user-errors.ts'
import { WrittenTopic } from '../produce/written-topic.ts'
import { Latencies } from './latencies.ts'

const ARRIVAL_MS_MAX = 60_000

export interface RoundTrips {
  readonly topic: string
  readonly records: number
  readonly nextRecord: () => RecordToProduce
  readonly producer: ProducerOptions
  readonly stop: AbortSignal
  readonly onTrip: (index: number, latencyMs: number) => void
}

/** Sends one record at a time and measures how long it takes to reach a consumer. */
export async function measureRoundTrips(client: Client, trips: RoundTrips): Promise<Latencies> {
  const { topic, records, stop } = trips
  const partitions = chosenPartitions([await new WrittenTopic(client, topic).metadata()])
  const ends = await client.admin.partitions.offsetsAt(partitions, 'latest')
  const consumer = client.consumer()
  await consumer.assign(partitions)
  await Promise.all(partitions.map((partition, index) => consumer.seek(partition, ends[index]!)))
  const producer = client.producer(trips.producer)
  const latencies = new Latencies()
  for (let index = 0; index < records && !stop.aborted; index += 1) {
    const record = trips.nextRecord()
    const startMs = performance.now()
    const { partition, offset } = await producer.send(topic, record)
    // Skips records from other producers.
    for (let isHere = false; !isHere;) {
      if (stop.aborted) return latencies
      if (performance.now() - startMs > ARRIVAL_MS_MAX) {
        throw new InputError(`the record at offset ${offset} of ${topic}-${partition} did not arrive within a minute`)
      }
      isHere = (await consumer.poll()).some((one) => one.partition === partition && one.offset === offset)
    }
    const latencyMs = performance.now() - startMs
    latencies.add(latencyMs)
    trips.onTrip(index, latencyMs)
  }
  return latencies
}
