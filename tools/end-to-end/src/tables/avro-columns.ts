/** A column of each Avro type, with the values to write and the values that a reader must return. */

export interface AvroColumn {
  readonly type: unknown
  /** Three values. Those of a primitive type ascend, so that the result of each filter is known. */
  readonly written: readonly unknown[]
  readonly read: readonly unknown[]
}

const column = (type: unknown, written: readonly unknown[], read = written): AvroColumn => ({ type, written, read })
const logical = (type: string, logicalType: string) => ({ type, logicalType })
const integers = (type: string, ...values: (number | bigint)[]) => column(type, values, values.map(String))
const bytes = (type: unknown, ...values: string[]) =>
  column(
    type,
    values.map((hex) => Buffer.from(hex, 'hex')),
    values,
  )

function decimals(precision: number): AvroColumn {
  const largest = `${'9'.repeat(precision - 2)}.99`
  const read = [`-${largest}`, '1.28', largest]
  const encode = (text: string) =>
    Buffer.from(
      BigInt.asUintN(128, BigInt(text.replace('.', '')))
        .toString(16)
        .padStart(32, '0'),
      'hex',
    )
  return column({ type: 'bytes', logicalType: 'decimal', precision, scale: 2 }, read.map(encode), read)
}

function timestamps(logicalType: string): AvroColumn {
  const zone = logicalType.startsWith('local') ? '' : '+00:00'
  const isMicros = logicalType.endsWith('micros')
  const times = ['1969-12-31T23:59:59.999', '2024-03-31T02:30:00.123', '9999-12-30T23:59:59.001']
  const written = times.map((time) => BigInt(Date.parse(`${time}Z`))).map((ms) => (isMicros ? ms * 1000n + 457n : ms))
  return column(
    logical('long', logicalType),
    written,
    times.map((time) => `${time}${isMicros ? '457' : '000'}${zone}`),
  )
}

export const primitiveColumns: Readonly<Record<string, AvroColumn>> = {
  flag: column('boolean', [false, true, true]),
  small: integers('int', -(2 ** 31), 256, 2 ** 31 - 1),
  large: integers('long', -(2n ** 63n) + 1n, 2n ** 53n + 1n, 2n ** 63n - 1n),
  single: column('float', [-1.5, 0.25, 2 ** 100]),
  twice: column('double', [-1.5e300, 0.30000000000000004, 1e308]),
  // These two are in the other order in UTF-16, and both are longer than a bound in a manifest.
  words: column('string', ['', '～'.repeat(70), '😀'.repeat(70)]),
  blob: bytes('bytes', '', '7f00', 'ff'.repeat(70)),
  digest: bytes({ type: 'fixed', name: 'Digest', size: 2 }, '0001', '7fff', '8000'),
  state: column({ type: 'enum', name: 'State', symbols: ['NEW', 'PAID', 'SENT'] }, ['NEW', 'PAID', 'SENT']),
  guid: column(
    logical('string', 'uuid'),
    ['0', '7', 'f'].map((digit) => `${digit}23e4567-e89b-42d3-a456-426614174000`),
  ),
  price: decimals(9),
  amount: decimals(18),
  balance: decimals(38),
  born: column(logical('int', 'date'), [-1, 19_782, 2_932_896], ['1969-12-31', '2024-02-29', '9999-12-31']),
  opens: column(
    logical('int', 'time-millis'),
    [0, 45_000_500, 86_399_999],
    ['00:00:00.000000', '12:30:00.500000', '23:59:59.999000'],
  ),
  closes: column(
    logical('long', 'time-micros'),
    [0n, 1n, 86_399_999_999n],
    ['00:00:00.000000', '00:00:00.000001', '23:59:59.999999'],
  ),
  created: timestamps('timestamp-millis'),
  updated: timestamps('timestamp-micros'),
  departs: timestamps('local-timestamp-millis'),
  arrives: timestamps('local-timestamp-micros'),
}

export function record(name: string, types: Readonly<Record<string, unknown>>) {
  const fields = Object.entries(types).map(([field, type]) => ({
    name: field,
    type,
    ...(Array.isArray(type) && { default: null }),
  }))
  return { type: 'record', name, fields }
}

const list = (items: unknown) => ({ type: 'array', items })

export const nestedColumns: Readonly<Record<string, AvroColumn>> = {
  tags: column(list(['null', 'string']), [[], [null], ['a', null, 'b']]),
  grid: column(list(list('double')), [[[]], [[1], [], [2, 3]], []]),
  labels: column({ type: 'map', values: ['null', list('string')] }, [{}, { a: null }, { a: [], b: ['c', 'd'] }]),
  address: column(record('Address', { city: ['null', 'string'] }), [
    { city: null },
    { city: 'Köln' },
    { city: 'Oslo' },
  ]),
  items: column(list(record('Item', { sku: 'string', notes: ['null', list('string')] })), [
    [],
    [{ sku: 'a', notes: null }],
    [
      { sku: 'b', notes: ['x', 'y'] },
      { sku: 'c', notes: [] },
    ],
  ]),
}
