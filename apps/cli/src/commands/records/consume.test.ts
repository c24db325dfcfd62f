// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { awkwardRecords, type CommandFixture, startCommandFixture } from '../../testing/command-fixture.ts'

const HOUR_MS = 3_600_000
const startMs = Date.UTC(2026, 0, 31)

let kafka: CommandFixture
beforeAll(async () => {
  kafka = await startCommandFixture()
  const orders = Array.from({ length: 6 }, (_, id) => ({
    key: `k${id}`,
    value: JSON.stringify({ id, ...(id % 2 === 0 && { customer: { name: `n${id}` } }) }),
    headers: [{ key: 'trace', value: `t-${id}` }],
    timestampMs: startMs + id * HOUR_MS,
  }))
  await kafka.topic('orders', 1, orders)
  await kafka.topic('orders.eu', 2, [{ value: 'eu', partition: 1, timestampMs: 0 }])
})
afterAll(() => kafka.stop())

const offsets = async (...args: string[]) => (await kafka.ottla('consume', 'orders', '-f', '%o', ...args)).out

describe('ottla consume', () => {
  it('prints the producer, attributes and watermarks with the format fields of rpk', async () => {
    await kafka.topic('bills', 1)
    await using producer = kafka.client.producer({ transactionalId: 'till', compressionType: 'gzip' })
    await producer.transaction((transaction) => transaction.send('bills', { value: 'a'.repeat(500) }))
    const format = '%e %x %y %a{compression} %a{compression;number} %a{transactional-bit;bool} %[ %| %]'
    const read = (...more: string[]) => kafka.ottla('consume', 'bills', '-f', format, '--from', 'earliest', ...more)
    const { out } = await read('-n', '1', '--isolation', 'read-committed')
    expect(out).toMatch(/^0 \d+ \d+ gzip 1 true 0 2 2$/)
    expect(await read('--group', 'g')).toMatchObject({ code: 2, err: expect.stringContaining('--group') })
  })

  it.each([
    [['--offset', '2:4'], '23'],
    [['--from-beginning', '-e'], '012345'],
    [['--from', '+4', '-e'], '45'],
    [['--from', '-2:end'], '45'],
    [['--from', '4:100'], '45'],
    [['--until', '2026-01-31T02:00'], '01'],
    [['--from', '@2026-01-31T02:00+01:00:2h'], '12'],
    [['--from', '@2030-01-01:end'], ''],
    [['--from', 'earliest', '-n', '2'], '01'],
    [['-e', '--key', 'k3'], '3'],
    [['-e', '--grep', 't-4'], '4'],
    [['-e', '--filter', 'value.id > 1 && headers.trace != "t-3"', '-n', '2'], '24'],
  ])('reads %j', async (args, expected) => {
    expect(await offsets(...args)).toBe(expected)
  })

  it('prints and searches binary keys and values by type', async () => {
    const value = Buffer.from('4033fd70a3d70a3d', 'hex')
    const keys = ['0020000000000000', '0020000000000001'].map((hex) => Buffer.from(hex, 'hex'))
    await kafka.topic(
      'balances',
      1,
      keys.map((key) => ({ key, value })),
    )
    const find = (key: string) =>
      kafka.ottla(
        'consume',
        'balances',
        '-e',
        '--key-type',
        'long',
        '--value-type',
        'double',
        '--key',
        key,
        '-f',
        '%o %k %v',
      )
    expect((await find('9007199254740993')).out).toBe('1 9007199254740993 19.99')
    expect(await find('c-17')).toMatchObject({ code: 2, err: expect.stringContaining('not a valid long') })
  })

  it('decodes __consumer_offsets with --readable, and otherwise writes raw bytes to a pipe', async () => {
    await kafka.client.admin.groups.commit('billing', [{ topic: 'orders', partition: 0, offset: 4 }])
    const read = async (...more: string[]) =>
      (await kafka.ottla('consume', '__consumer_offsets', '-e', '--grep', 'billing', ...more)).out
    expect(JSON.parse(await read('--readable', '-o', 'json'))).toMatchObject({
      key: { type: 'OffsetCommit', group: 'billing', topic: 'orders' },
      value: { offset: 4 },
    })
    expect(await read()).toMatch(/^\0/)
  })

  it('reads several topics or a pattern, and adds a topic column to the table', async () => {
    const { out } = await kafka.ottla('consume', 'orders', 'orders.eu', '--from', '-1:end', '--headers')
    expect(out.split('\n').sort()).toEqual([
      '',
      'orders\t0\t5\t2026-01-31T05:00:00.000Z\tk5\t{"id":5}\ttrace=t-5',
      'orders.eu\t1\t0\t1970-01-01T00:00:00.000Z\t-\teu\t-',
    ])
    expect((await kafka.ottla('consume', '-r', '.*\\.eu', '--from', ':end')).out).toBe('eu\n')
    expect(await kafka.ottla('consume', '-r', 'ord', '-e')).toMatchObject({
      code: 1,
      err: expect.stringContaining('whole name'),
    })
  })

  it('picks up a new topic that matches the pattern while following', async () => {
    await kafka.topic('live.a', 1, [{ value: 'a' }])
    const running = kafka.ottla('consume', '-r', 'live\\..*', '--from', 'earliest', '-n', '2')
    await kafka.topic('live.b', 1, [{ value: 'b' }])
    expect((await running).out.split('\n').sort()).toEqual(['', 'a', 'b'])
  })

  it('reports how many records made the filter throw, and that nothing matched', async () => {
    const { out, err } = await kafka.ottla('consume', 'orders', '-e', '--filter', 'value.customer.name == "x"')
    expect(out).toBe('')
    expect(err).toContain('6 records read, and none matches')
    expect(err).toContain('threw for 3 records, left out; first orders-0 at offset 1')
  })

  it('warns about an assignment in a filter', async () => {
    const told = async (filter: string) => (await kafka.ottla('consume', 'orders', '-e', '--filter', filter)).err
    expect([await told('value.id = 1'), await told('key != "a=b"')]).toEqual([
      '--filter: a single = assigns; == compares\n',
      '',
    ])
  })

  it('commits exactly the records that it printed or filtered out', async () => {
    expect(await offsets('-g', 'audit', '--from', 'earliest', '-n', '2', '--filter', 'offset != 1')).toBe('02')
    expect(await kafka.client.admin.groups.committed('audit')).toMatchObject([{ offset: 3 }])
    expect(await offsets('-g', 'audit', '-e')).toBe('345')
    expect(await offsets('-g', 'audit', '-e')).toBe('')
    expect((await kafka.client.admin.groups.describe('audit')).members).toEqual([])
  })

  it('shows transaction markers, which produce skips', async () => {
    await kafka.topic('paid', 1)
    const producer = kafka.client.producer({ transactionalId: 'payer' })
    for (const end of ['abort', 'commit'] as const) {
      await producer.begin()
      await producer.send('paid', { value: end })
      await producer[end]()
    }
    await expect
      .poll(() => kafka.client.admin.offsetAt('paid', 0, 'latest', 'read-committed'), { timeout: 20_000 })
      .toBe(4)
    const read = (...args: string[]) => kafka.ottla('consume', 'paid', '--from', ':end', ...args)
    expect((await read()).out).toBe('abort\ncommit\n')
    expect((await read('--control-records', '--isolation', 'read-committed')).out).toBe(
      '(control record: ABORT)\ncommit\n(control record: COMMIT)\n',
    )
    expect((await kafka.ottla('consume', 'paid', '-g', 'paid', '--from', 'earliest', '-e')).out).toBe('abort\ncommit\n')
    const file = kafka.file('paid.ndjson', (await read('--control-records', '-o', 'ndjson')).bytes)
    expect((await kafka.ottla('produce', 'paid2', '--format', 'ndjson', '-f', file)).err).toContain('2 records written')
  })

  it.each([
    [['--from', '4:2'], 'the range ends before it begins'],
    [['-g', 'g', '--from', '-1h'], 'reset-offsets'],
    [['-f', '%z'], '%z is not a field'],
    [['-e', '--filter', 'key == k1'], "'k1' is not defined"],
    [['-e', '--filter', 'key =='], 'not a valid JavaScript expression'],
    [['-r', '*'], "'*' is not a valid pattern"],
    [['-p', '3'], 'orders has partitions 0 to 0, not 3'],
  ])('rejects %j', async (args, text) => {
    expect(await kafka.ottla('consume', 'orders', ...args)).toMatchObject({
      code: 2,
      err: expect.stringContaining(text),
    })
  })
})

describe('ottla produce', () => {
  const read = async (topic: string, format: string) =>
    (await kafka.ottla('consume', topic, '--from', ':end', '-f', format)).out

  it('restores the output of consume -o ndjson byte for byte', async () => {
    await kafka.topic('odd', 3, awkwardRecords)
    await kafka.topic('odd2', 3)
    const file = kafka.file('odd.ndjson', (await kafka.ottla('consume', 'odd', '--from', ':end', '-o', 'ndjson')).bytes)
    await kafka.ottla('produce', 'odd2', '--format', 'ndjson', '--file', file)
    const copied = await kafka.contents('odd2')
    expect(copied).toEqual(await kafka.contents('odd'))
    expect(copied).toHaveLength(awkwardRecords.length)
    expect(copied[1]!.headers[0]![0]).toBe('\ufeffé"\n')
    const narrow = await kafka.ottla('produce', 'odd3', '--format', 'ndjson', '--file', file, '--repartition')
    expect(narrow.err).toContain('7 records written')
  })

  it('writes tombstones, given values and whole files', async () => {
    await kafka.ottla('produce', 'mixed', '-k', ':', '-Z', '-f', kafka.file('pairs.txt', 'a:\nb:1\n'))
    await kafka.ottla('produce', 'mixed', '--key', 'c', '--value', '', '--value', 'xy')
    await kafka.ottla('produce', 'mixed', '--value-file', kafka.file('two-lines', '\ufeff1\r\n2\n'))
    expect(await read('mixed', '%k:%V ')).toBe('a:-1 b:1 c:0 c:2 :8 ')
  })

  it('says that it writes the lines of a JSON array, and not its elements', async () => {
    const produce = (text: string) => kafka.ottla('produce', 'arrays', '-f', kafka.file('array.json', text))
    expect((await produce('[\n  {"id": 1}\n]\n')).err).toContain('begins with a JSON array')
    expect((await produce('[INFO] started\n')).err).not.toContain('JSON array')
  })

  it('warns that a filter rounds a large integer', async () => {
    await kafka.ottla('produce', 'large-ids', '--value', '{"id":9007199254740992}')
    const { err } = await kafka.ottla('consume', 'large-ids', '-e', '--filter', 'value.id == 9007199254740993')
    expect(err).toContain('9007199254740993 can match its neighbours')
  })

  it('repeats its input in order, also when rate-limited', async () => {
    await kafka.ottla(
      'produce',
      'again',
      '-f',
      kafka.file('abc.txt', 'a\nb\nc\n'),
      '--repeat',
      '700',
      '--rate',
      '50000',
    )
    expect(await read('again', '%v')).toBe('abc'.repeat(700))
  })
})
