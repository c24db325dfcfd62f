import type { Clock } from '@ottla/platform'
import type { StoreUsage } from '../state/store-usage.ts'
import { Sensor } from './sensor.ts'

/** Turns the counters of one store into rates and averages. */
export class StoreSensors {
  /** The call rates by store operation. */
  readonly calls = new Map<string, Sensor>()
  readonly samples = new Map<string, Sensor>()
  /** The latencies by store operation, in milliseconds. */
  readonly latencies = new Map<string, Sensor>()
  readonly hits: Sensor
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
    this.hits = new Sensor(clock)
  }

  sample({ calls, timings = {}, samples = {}, cache }: StoreUsage): void {
    for (const name in calls) this.#sensorOf(this.calls, name).advanceTo(calls[name]!)
    for (const name in samples) this.#sensorOf(this.samples, name).record(1, samples[name])
    for (const name in timings) {
      const sensor = this.#sensorOf(this.latencies, name)
      sensor.record(timings[name]!.count - sensor.total, timings[name]!.sumMs - sensor.valueTotal)
    }
    if (cache !== undefined) this.hits.record(cache.readCount - this.hits.total, cache.hitCount - this.hits.valueTotal)
  }

  #sensorOf(sensors: Map<string, Sensor>, name: string): Sensor {
    if (!sensors.has(name)) sensors.set(name, new Sensor(this.#clock))
    return sensors.get(name)!
  }
}
