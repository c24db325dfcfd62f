/**
 * Encodes metrics as OTLP `MetricsData` (opentelemetry/proto/metrics/v1), which brokers accept from clients (KIP-714).
 * Averages, maxima and rates are gauges; totals are sums. The protobuf fields used are:
 *
 * ```
 * MetricsData         1 resourceMetrics
 * ResourceMetrics     1 resource (1 attributes)   2 scopeMetrics (2 metrics)
 * Metric              1 name   5 gauge (1 points)   7 sum (1 points, 2 temporality, 3 isMonotonic)
 * NumberDataPoint     2 startTimeUnixNano   3 timeUnixNano   4 asDouble   7 attributes
 * ```
 */

export interface MetricPoint {
  readonly name: string
  readonly value: number
  readonly attributes: Readonly<Record<string, string>>
  readonly isSum: boolean
}

export interface MetricsOfResource {
  readonly attributes: Readonly<Record<string, string | undefined>>
  readonly points: readonly MetricPoint[]
}

export interface MetricTimes {
  /** The start of the interval, in milliseconds since the Unix epoch. */
  readonly sinceMs: number
  readonly atMs: number
  /** Whether sums cover only the time since `sinceMs` instead of being cumulative. */
  readonly isDelta: boolean
}

const DELTA = 1
const CUMULATIVE = 2

export function encodeMetrics(resources: readonly MetricsOfResource[], times: MetricTimes): Uint8Array {
  return Buffer.concat(
    resources.map(({ attributes, points }) => {
      const metrics = points.map((point) => message(2, metricOf(point, times)))
      return message(1, Buffer.concat([message(1, attributesOf(1, attributes)), message(2, Buffer.concat(metrics))]))
    }),
  )
}

function metricOf({ name, value, attributes, isSum }: MetricPoint, { sinceMs, atMs, isDelta }: MetricTimes): Buffer {
  const start = isSum ? [nanos(2, sinceMs)] : []
  const point = message(1, Buffer.concat([...start, nanos(3, atMs), double(4, value), attributesOf(7, attributes)]))
  const sum = () => Buffer.concat([point, number(2, isDelta ? DELTA : CUMULATIVE), number(3, 1)])
  return Buffer.concat([text(1, name), isSum ? message(7, sum()) : message(5, point)])
}

function attributesOf(field: number, attributes: Readonly<Record<string, string | undefined>>): Buffer {
  return Buffer.concat(
    Object.entries(attributes).flatMap(([name, value]) =>
      value === undefined ? [] : [message(field, Buffer.concat([text(1, name), message(2, text(1, value))]))],
    ),
  )
}

function message(field: number, content: Uint8Array): Buffer {
  return Buffer.concat([varint((field << 3) | 2), varint(content.length), content])
}

function text(field: number, value: string): Buffer {
  return message(field, Buffer.from(value))
}

function number(field: number, value: number): Buffer {
  return Buffer.concat([varint(field << 3), varint(value)])
}

function double(field: number, value: number): Buffer {
  const bytes = Buffer.alloc(9)
  bytes[0] = (field << 3) | 1
  bytes.writeDoubleLE(value, 1)
  return bytes
}

function nanos(field: number, timeMs: number): Buffer {
  const bytes = Buffer.alloc(9)
  bytes[0] = (field << 3) | 1
  bytes.writeBigUInt64LE(BigInt(Math.round(timeMs)) * 1_000_000n, 1)
  return bytes
}

function varint(value: number): Buffer {
  const bytes: number[] = []
  let left = value
  for (; left > 0x7f; left = Math.floor(left / 0x80)) bytes.push((left & 0x7f) | 0x80)
  bytes.push(left)
  return Buffer.from(bytes)
}
