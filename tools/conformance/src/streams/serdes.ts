import { bigint64, boolean, bytes, double, float, int16, int32, list, type Serde, string } from '@ottla/client'
import { sessionWindowedSerde, timeWindowedSerde } from '@ottla/streams'
import { NotPlayed } from './recorded.ts'

const uuid: Serde<string> = string()

/** A serde that accepts only null. */
const nothing: Serde<unknown> = {
  isImmediate: true,
  serialize: () => {
    throw new TypeError('a value that is not null')
  },
  deserialize: () => {
    throw new TypeError('a value that is not null')
  },
}

const refusing: Serde<string> = {
  ...string(),
  serialize: (value) => {
    if (value === 'bad') throw new RangeError('bad is refused')
    return value
  },
}

/** An int64 serde that uses a bigint for values outside the safe integer range. */
const anyInt64: Serde<number | bigint> = {
  ...bigint64(),
  serialize: (value, ...rest) => {
    if (typeof value === 'string') throw new TypeError('text is not a number')
    return bigint64().serialize(BigInt(value), ...rest)
  },
  deserialize: (data, ...rest) => {
    const value = bigint64().deserialize(data, ...rest) as bigint
    return Number.isSafeInteger(Number(value)) ? Number(value) : value
  },
}

/** Makes a serde reject non-string values, as Java's type checks do. */
function ofText(serde: Serde<string>): Serde<string> {
  return {
    ...serde,
    serialize: (value, ...rest) => {
      if (typeof value !== 'string') throw new TypeError(`${typeof value} is not text`)
      return serde.serialize(value, ...rest)
    },
  }
}

const serdes: Readonly<Record<string, Serde<never>>> = {
  string: ofText(string()),
  long: anyInt64,
  'org.apache.kafka.common.serialization.Serdes$LongSerde': anyInt64,
  integer: int32(),
  short: int16(),
  double: double(),
  float: float(),
  boolean: boolean(),
  uuid,
  bytes: bytes(),
  byteArray: bytes(),
  byteBuffer: bytes(),
  void: nothing,
  refusing,
} as unknown as Readonly<Record<string, Serde<never>>>

const sizes: Readonly<Record<string, number>> = { short: 2, integer: 4, long: 8, float: 4, double: 8, uuid: 36 }

export function serdeNamed(name: unknown): Serde<unknown> | undefined {
  if (name === undefined || name === 'none') return undefined
  const [kind, inner, size] = String(name).split(':')
  if (kind === 'timeWindowed') return timeWindowedSerde(serdeNamed(inner)!, Number(size))
  if (kind === 'sessionWindowed') return sessionWindowedSerde(serdeNamed(inner)!)
  if (kind === 'list') return list(serdeNamed(inner)!, sizes[inner!]) as unknown as Serde<unknown>
  const found = serdes[kind!] as Serde<unknown> | undefined
  if (found === undefined) throw new NotPlayed(`the serde ${String(name)}`)
  return found
}
