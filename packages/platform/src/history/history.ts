import { bufferOf } from '../buffer-view.ts'
import type { Clock } from '../clock.ts'
import { inTurns } from '../turns.ts'
import { type Chart, ChartBuilder, type ChartSpan } from './chart.ts'
import { append, NO_VALUE, POINT, type Timeline, thinned } from './timeline.ts'

export type Figures = readonly [name: string, first: number, second: number]

export const KEPT_SECONDS = 7 * 24 * 3600
/** A longer interval between two samples appears as a gap in the charts. */
export const GAP_SECONDS = 180
const POINTS_MAX = 1_000_000
/** The ratio of a point's age to the interval that it covers: a point from twelve hours ago covers six minutes. */
const DENSITY = 120
const THIN_EVERY_SECONDS = 300
/**
 * Limits the length of series names. Clients choose the names, and a few hundred very long ones would evict all other
 * series.
 */
const NAME_LENGTH_MAX = 600
const RUNS_MAX = 1_000
const FORMAT = 1
const NUMBER_BYTES = 4

interface FileHead {
  readonly format: number
  readonly clusterId: string
  readonly runs: [from: number, to: number][]
  readonly lines: [name: string, length: number][]
}

/**
 * Estimates the memory that a series uses, in units of one data point, including its fixed overhead and its
 * client-chosen name.
 */
const weightOf = (name: string, line: Timeline) => line.length / POINT + 6 + Math.ceil(name.length / 12)

/**
 * Named time series, kept for a week within a fixed total number of points. Older points are downsampled. Operations on
 * all series yield to the event loop regularly. Calls of `add` and `restore` must not overlap.
 */
export class History {
  /**
   * The number of data points ever added. A sample that only extends the last point of each series, such as an
   * unchanged value, does not count.
   */
  changes = 0
  readonly #clock: Clock
  readonly #pointsMax: number
  #lines = new Map<string, Timeline>()
  #runs: FileHead['runs'] = []
  #clusterId = ''
  #thinnedAt = 0
  #density = DENSITY
  #weight = 0

  constructor(clock: Clock, pointsMax = POINTS_MAX) {
    this.#clock = clock
    this.#pointsMax = pointsMax
  }

  get points(): number {
    let numbers = 0
    for (const line of this.#lines.values()) numbers += line.length
    return numbers / POINT
  }

  names(): Iterable<string> {
    return this.#lines.keys()
  }

  /**
   * Adds one sample. A series that was missing from the previous sample gets a gap. A different cluster id clears the
   * history.
   */
  async add(clusterId: string, at: number, figures: Iterable<Figures>, gapSeconds = GAP_SECONDS): Promise<void> {
    if (clusterId !== this.#clusterId) {
      ;[this.#clusterId, this.#lines, this.#runs, this.#weight] = [clusterId, new Map(), [], 0]
    }
    const run = this.#runs.at(-1)
    const previousAt = run?.[1] ?? 0
    if (run !== undefined && at - run[1] <= gapSeconds) run[1] = Math.max(at, run[1])
    else this.#runs = [...this.#runs.slice(1 - RUNS_MAX), [at, at]]
    await inTurns(this.#clock, figures, ([name, first, second]) => {
      if (name.length > NAME_LENGTH_MAX) return
      const line = this.#lineOf(name)
      const [length, lastAt = at] = [line.length, line.at(-POINT)]
      if (lastAt < previousAt && previousAt < at) line.push(lastAt, NO_VALUE, NO_VALUE)
      append(line, at, first, second)
      this.changes += (line.length - length) / POINT
      this.#weight += (line.length - length) / POINT
    })
    if (at - this.#thinnedAt >= THIN_EVERY_SECONDS || this.#weight > this.#pointsMax) await this.#thin(at)
  }

  /** Returns the most recent part of a series, up to the length of `span`. */
  chart(name: string, span: ChartSpan): Chart {
    const line = this.#lines.get(name) ?? []
    const builder = new ChartBuilder([line], span)
    builder.add(line, 'sum')
    return this.#measuredPartOf(builder)
  }

  /**
   * Merges several series into one chart, with the sum of their first values and the maximum of their second values.
   */
  async sum(names: readonly string[], span: ChartSpan): Promise<Chart> {
    const lines = names.map((name) => this.#lines.get(name) ?? [])
    const builder = new ChartBuilder(lines, span)
    await inTurns(this.#clock, lines, (line) => builder.add(line, 'sum'))
    return this.#measuredPartOf(builder)
  }

  /** Serializes the history as one line of JSON followed by twelve bytes per point. */
  async toBytes(): Promise<Uint8Array> {
    const head: FileHead = { format: FORMAT, clusterId: this.#clusterId, runs: this.#runs, lines: [] }
    const bodies: Buffer[] = []
    await inTurns(this.#clock, this.#lines, ([name, line]) => {
      head.lines.push([name, line.length])
      bodies.push(bytesOf(line))
    })
    return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), ...bodies])
  }

  /** Loads the output of `toBytes`. Rejects any other input and leaves the history unchanged. */
  async restore(content: Uint8Array): Promise<void> {
    const bytes = bufferOf(content)
    let position = bytes.indexOf('\n') + 1
    const head = JSON.parse(bytes.toString('utf8', 0, position)) as FileHead
    if (head.format !== FORMAT) throw new Error(`the format ${head.format} is not known`)
    const runs = head.runs.map(([from, to]): [number, number] => [from, to])
    const numbers = head.lines.reduce((sum, [, length]) => sum + length, 0)
    if (position + numbers * NUMBER_BYTES !== bytes.length) throw new Error('the file is truncated')
    const lines = new Map<string, Timeline>()
    let weight = 0
    await inTurns(this.#clock, head.lines, ([name, length]) => {
      const line = lineOf(bytes.subarray(position, position + length * NUMBER_BYTES))
      position += length * NUMBER_BYTES
      lines.set(name, line)
      weight += weightOf(name, line)
    })
    ;[this.#clusterId, this.#lines, this.#runs, this.#weight] = [head.clusterId, lines, runs, weight]
  }

  #lineOf(name: string): Timeline {
    let line = this.#lines.get(name)
    if (line === undefined) {
      line = []
      this.#lines.set(name, line)
      this.#weight += weightOf(name, line)
    }
    return line
  }

  #measuredPartOf(builder: ChartBuilder): Chart {
    return builder.build((after, until) => this.#runs.some(([start, end]) => until >= start && after < end))
  }

  async #thin(now: number): Promise<void> {
    this.#thinnedAt = now
    const oldest = now - KEPT_SECONDS
    const hasRoom = () => this.#weight <= this.#pointsMax * 0.8
    // Starts downsampling close to the resolution that the previous downsampling ended with. If the history was full at
    // that time, a much higher resolution would exceed the limit on data points again.
    for (let density = Math.min(DENSITY, this.#density * 1.5); density >= 1; density /= 1.5) {
      this.#density = density
      await inTurns(this.#clock, this.#lines, ([name, line]) => {
        if (line.at(-POINT)! < oldest) this.#replace(name, undefined)
        else if (line.length > 2 * POINT) this.#replace(name, thinned(line, now, density, oldest))
      })
      if (hasRoom()) return
    }
    // There are too many series, for example because groups have random names. Evict those that ended first.
    for (const [name] of [...this.#lines].sort(([, a], [, b]) => a.at(-POINT)! - b.at(-POINT)!)) {
      if (hasRoom()) return
      this.#replace(name, undefined)
    }
  }

  #replace(name: string, line: Timeline | undefined): void {
    this.#weight += (line === undefined ? 0 : weightOf(name, line)) - weightOf(name, this.#lines.get(name)!)
    if (line === undefined) this.#lines.delete(name)
    else this.#lines.set(name, line)
  }
}

function bytesOf(line: Timeline): Buffer {
  const bytes = Buffer.allocUnsafe(line.length * NUMBER_BYTES)
  line.forEach((value, index) => {
    if (index % POINT === 0) bytes.writeUInt32LE(value, index * NUMBER_BYTES)
    else bytes.writeFloatLE(value, index * NUMBER_BYTES)
  })
  return bytes
}

function lineOf(bytes: Buffer): Timeline {
  return Array.from({ length: bytes.length / NUMBER_BYTES }, (_, index) =>
    index % POINT === 0 ? bytes.readUInt32LE(index * NUMBER_BYTES) : bytes.readFloatLE(index * NUMBER_BYTES),
  )
}
