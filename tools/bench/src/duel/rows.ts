import type { FranzCommand, FranzFlags } from '../franz.ts'

export interface DuelRow {
  readonly name: string
  /** A name that selects this row together with similar ones. */
  readonly group: 'in' | 'out' | 'compressed' | 'small'
  readonly command: FranzCommand
  readonly records: number
  readonly partitions?: number
  readonly usesTls?: true
  /** Values have 1,000 bytes, batches up to 1 MiB and `acks` is 1, unless these flags say otherwise. */
  readonly flags?: FranzFlags
}

const bulkIn = { group: 'in', command: 'produce', records: 600_000 } as const
const bulkOut = { group: 'out', command: 'consume', records: 900_000 } as const
const tinyRecords = { records: 3_000_000, flags: { recordBytes: 100 } }
const onePerRequest = { group: 'small', command: 'request' } as const

export const duelRows: readonly DuelRow[] = [
  { ...bulkIn, name: '1kb-in' },
  { ...bulkIn, name: '1kb-in-acks-all', flags: { acks: 'all' } },
  { ...bulkIn, name: '16kb-batches-in', records: 300_000, partitions: 6, flags: { batchBytes: 16_384, acks: 'all' } },
  { ...bulkIn, name: '100b-in', ...tinyRecords },
  { ...bulkIn, name: '16-partitions-in', partitions: 16 },
  { ...bulkIn, name: 'tls-in', usesTls: true },
  ...['lz4', 'zstd', 'snappy', 'gzip'].map(
    (compression): DuelRow => ({
      name: `${compression}-in`,
      group: 'compressed',
      command: 'produce',
      records: 300_000,
      flags: { compression, batchBytes: 131_072 },
    }),
  ),
  { ...bulkOut, name: '1kb-out' },
  { ...bulkOut, name: '100b-out', ...tinyRecords },
  { ...bulkOut, name: '16-partitions-out', partitions: 16 },
  { ...bulkOut, name: 'tls-out', usesTls: true },
  {
    ...onePerRequest,
    name: '100-clients',
    records: 40_000,
    partitions: 12,
    flags: { recordBytes: 200, clients: 100, acks: 'all' },
  },
  { ...onePerRequest, name: '1-client', records: 10_000, flags: { recordBytes: 200, acks: 'all' } },
  {
    name: 'end-to-end',
    group: 'small',
    command: 'latency',
    records: 3_000,
    flags: { recordBytes: 100, rate: 1_000, acks: 'all' },
  },
]

/** Returns the rows that have one of these names or are in a group with one of them. */
export function findRows(names: readonly string[]): DuelRow[] {
  return duelRows.filter(({ name, group }) => names.includes(name) || names.includes(`all-${group}`))
}
