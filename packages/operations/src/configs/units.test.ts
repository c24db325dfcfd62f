import { expect, it } from 'vitest'
import { expandUnits } from './units.ts'

it.each([
  ['retention.ms', '7d', '604800000'],
  ['retention.ms', '1h 30m', '5400000'],
  ['retention.ms', '1.1h', '3960000'],
  ['log.retention.hours', '2w', '336'],
  ['offsets.retention.minutes', '1d', '1440'],
  ['quota.window.size.seconds', '2m', '120'],
  ['segment.bytes', '1GiB', '1073741824'],
  ['retention.bytes', '1.5 tb', '1500000000000'],
  ['leader.replication.throttled.rate', '10MB', '10000000'],
  ['log.cleaner.io.max.bytes.per.second', '1KiB', '1024'],
  ['log.cleaner.dedupe.buffer.size', '128MiB', '134217728'],
  ['retention.ms', '-1', '-1'],
  ['retention.ms', '9223372036854775807', '9223372036854775807'],
  ['log.cleaner.io.max.bytes.per.second', '1.7976931348623157E308', '1.7976931348623157E308'],
  ['group.max.size', '1kB', '1kB'],
  ['ssl.key.password', '7d', '7d'],
])('converts %s=%s to %s', (name, value, expected) => {
  expect(expandUnits(name, value)).toBe(expected)
})

it.each([
  ['retention.ms', '1GiB', 'is not a duration'],
  ['retention.ms', '1M', 'is not a duration'],
  ['retention.ms', '-1d', 'is not a duration'],
  ['retention.bytes', '7d', 'is not a size'],
  ['retention.bytes', '10M', 'is not a size'],
  ['log.retention.hours', '90m', 'has a fraction when converted to hours'],
  ['retention.bytes', '99999TiB', 'is too large'],
])('rejects %s=%s', (name, value, problem) => {
  expect(() => expandUnits(name, value)).toThrow(`${name}: '${value}' ${problem}`)
})
