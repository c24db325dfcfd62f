import { string, topic } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { type KStream, StreamsBuilder } from '../index.ts'
import { text } from '../testing/scene.ts'
import { TopologyTestDriver } from '../testing/topology-test-driver.ts'

type Stream = KStream<string, string>

function drive(steps: (input: Stream, other: Stream) => { to(topic: string): void }) {
  const builder = new StreamsBuilder()
  steps(builder.stream(topic('in', text)), builder.stream(topic('other', text))).to('out')
  const driver = new TopologyTestDriver(builder.build(), { lateRecordTopic: 'late' })
  const output = (name: string) => {
    const reader = driver.createOutputTopic(topic(name, text))
    return () => reader.readRecordsToList().map(({ key, value }) => `${key}=${value}`)
  }
  const input = (name: string) => (key: string | null, value: string | null, timestamp: number) =>
    driver.createInputTopic(topic(name, text)).pipeInput(key!, value!, timestamp)
  return { driver, write: input('in'), writeOther: input('other'), read: output('out'), readLate: output('late') }
}

describe('deduplicate', () => {
  const unique = (input: Stream) => input.deduplicate((value) => value, { within: '1s', store: 'seen' })

  it('drops a repeat of the same key and id on either side of the first, also after a restart', async () => {
    const { driver, write, read } = drive(unique)
    await write('a', 'bc', 2000)
    await write('ab', 'c', 2000)
    await driver.restart()
    for (const timestamp of [1000, 3000, 3001]) await write('a', 'bc', timestamp)
    await write('a', null, 3001)
    expect(read()).toEqual(['a=bc', 'ab=c', 'a=bc', 'a=null'])
  })

  it.each([
    [undefined, [5000, 6600, 8500]],
    [true, [5000, 8500]],
  ])('with renewOnDuplicate %s, keeps the records at %j, also after a restart', async (renewOnDuplicate, kept) => {
    const { driver, write, read } = drive((input) =>
      input.deduplicate(() => 'id', { within: '1s', store: 'seen', renewOnDuplicate }),
    )
    for (const timestamp of [5000, 5800, 6600, 7400, 6900, 8500]) {
      await write('a', String(timestamp), timestamp)
      await driver.restart()
    }
    expect(read()).toEqual(kept.map((timestamp) => `a=${timestamp}`))
  })

  it('keeps the record that arrives first, whatever its timestamp', async () => {
    for (const [times, kept] of [
      [[5000, 5800, 6600], 2],
      [[5800, 5000, 6600], 1],
    ] as const) {
      const { write, read } = drive(unique)
      for (const timestamp of times) await write('a', 'x', timestamp)
      expect(read()).toHaveLength(kept)
    }
  })

  it('sets a record aside as late if its first copy may have been forgotten', async () => {
    const { write, read, readLate } = drive(unique)
    await write('a', 'x', 1000)
    await write('b', 'y', 10_000)
    await write('a', 'x', 1000)
    expect([read(), readLate()]).toEqual([['a=x', 'b=y'], ['a=x']])
  })

  it('compares across keys after selectKey', async () => {
    const { driver, write, read } = drive((input) => unique(input.selectKey((_, value) => value, { key: string() })))
    for (const key of ['a', 'b', null]) await write(key, 'x', 0)
    expect(read()).toEqual(['x=x'])
    expect(driver.written.map(({ topic }) => topic)).toContain('test-seen-repartition')
  })

  it('fails at a record without a key or an id', async () => {
    await expect(drive(unique).write(null, 'x', 0)).rejects.toThrow('call selectKey before it')
    const withoutId = (input: Stream) => input.deduplicate(() => undefined as never, { within: 1, store: 'seen' })
    await expect(drive(withoutId).write('a', 'x', 0)).rejects.toThrow('must be a string or a number, not undefined')
  })

  it.each([
    [{ within: '1s' }, 'deduplicate needs the option store'],
    [{ store: 'seen' }, 'seen: within: undefined is not a valid duration'],
    [{ store: 'seen', within: 0 }, 'greater than zero'],
    [{ store: 'seen', within: 1, renewOnDuplicate: 'no' }, 'renewOnDuplicate must be true or false'],
    [{ store: 'seen', withn: '1s' }, 'within'],
  ])('rejects the options %o', (options, message) => {
    expect(() => drive((input) => input.deduplicate(String, options as never))).toThrow(message)
  })
})

describe('unmatched', () => {
  const unpaid = (orders: Stream, payments: Stream) => orders.unmatched(payments, { within: '1s', store: 'unpaid' })

  it('emits only the records without a match, once their window has passed', async () => {
    const { driver, write, writeOther, read } = drive(unpaid)
    await writeOther('early', 'paid', 500)
    for (const key of ['early', 'timely', 'slow', 'never', 'deleted']) await write(key, 'order', 1000)
    await writeOther('deleted', null, 1500)
    await writeOther('timely', 'paid', 2000)
    expect(read()).toEqual([])
    await driver.restart()
    await writeOther('slow', 'paid', 2001)
    await writeOther('last', 'paid', 9000)
    expect(read().sort()).toEqual(['deleted=order', 'never=order', 'slow=order'])
  })

  it('raises no false alarm for an old record whose match has been forgotten', async () => {
    const { write, writeOther, read, readLate } = drive(unpaid)
    await writeOther('old', 'paid', 1000)
    await writeOther('new', 'paid', 600_000)
    await write('old', 'order', 1000)
    expect([read(), readLate()]).toEqual([[], ['old=order']])
  })
})

describe('expire', () => {
  it('deletes the rows of a table whose keys have had no record', async () => {
    const { driver, write, read } = drive((input) =>
      input.expire({ after: '1s', store: 'last' }).toTable({ store: 'rows' }).toStream(),
    )
    await write('a', '1', 0)
    await write('b', '1', 100)
    await write('a', '2', 900)
    await write('a', '3', 50)
    await write('c', '1', 950)
    await write('c', null, 960)
    read()
    await driver.restart()
    await write('d', '1', 1899)
    expect(read()).toEqual(['d=1', 'b=null'])
    await write('d', '2', 2500)
    expect(read()).toEqual(['d=2', 'a=null'])
  })

  it('follows the wall clock on request', async () => {
    const { driver, write, read } = drive((input) => input.expire({ after: '1s', store: 'last', by: 'wallClock' }))
    await write('a', '1', 50_000)
    await driver.advanceWallClockTime(1000)
    expect(read()).toEqual(['a=1', 'a=null'])
  })
})
