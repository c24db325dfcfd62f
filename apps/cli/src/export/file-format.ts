import { Option } from 'commander'
import { UsageError } from '../errors/user-errors.ts'

export type FileFormat = 'ndjson' | 'csv' | 'parquet'

const byExtension = new Map<string, FileFormat>([
  ...['ndjson', 'jsonl', 'json'].map((name) => [name, 'ndjson'] as const),
  ...['csv', 'tsv'].map((name) => [name, 'csv'] as const),
  ['parquet', 'parquet'],
])

export function fileFormatOption(): Option {
  return new Option('--format <format>', "by default what the file's name says").choices([
    'ndjson',
    'jsonl',
    'csv',
    'parquet',
  ])
}

/** The format that `--format` or the extension names. `-` is standard input or output, and JSON lines by default. */
export function fileFormatOf(path: string, named: string | undefined): FileFormat {
  const format = byExtension.get(named ?? (path === '-' ? 'ndjson' : path.split('.').at(-1)!.toLowerCase()))
  if (format !== undefined) return format
  throw new UsageError(`${path} does not end with .jsonl, .csv or .parquet; --format says which it is`)
}
