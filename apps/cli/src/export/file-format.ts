import { Option } from 'commander'
import { UsageError } from '../errors/user-errors.ts'

export type FileFormat = 'ndjson' | 'csv' | 'parquet'

const byExtension = new Map<string, FileFormat>([
  ...['ndjson', 'jsonl', 'json'].map((name) => [name, 'ndjson'] as const),
  ...['csv', 'tsv'].map((name) => [name, 'csv'] as const),
  ['parquet', 'parquet'],
])

export function fileFormatOption(): Option {
  return new Option('--format <format>', 'the file format; by default inferred from the file extension').choices([
    'ndjson',
    'jsonl',
    'csv',
    'parquet',
  ])
}

/**
 * Returns the format from `--format` or the file extension. `-` means standard input or output, and defaults to JSON
 * lines.
 */
export function fileFormatOf(path: string, named: string | undefined): FileFormat {
  const format = byExtension.get(named ?? (path === '-' ? 'ndjson' : path.split('.').at(-1)!.toLowerCase()))
  if (format !== undefined) return format
  throw new UsageError(`${path} does not end with .jsonl, .csv or .parquet; use --format to choose the format`)
}
