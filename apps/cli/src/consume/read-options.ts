import { type Command, Option } from 'commander'
import { bytes, integerAtLeast } from '../flags/value-parsers.ts'

/** Adds the options that select records, shared by `consume`, `copy` and `export`. */
export function readOptions(command: Command, isFromLatest = false): Command {
  const partition = integerAtLeast('--partition')
  const from = new Option(
    '--offset, --from <position>',
    'where to start: earliest, latest, an offset, +10 to skip ten or -10 for the last ten of each partition, -1h (s, m, h, d) for the ' +
      "last hour, 'yesterday 14:00', or a time such as 2026-01-31T12:00, in UTC unless a zone follows; " +
      'or a range: 100:200, @-1h:end',
  )
  return command
    .option(
      '-p, --partition <number>',
      'only this partition; can be repeated, or given as 0,1,2',
      (text: string, before: number[] = []) => [...before, ...text.split(',').map(partition)],
    )
    .addOption(isFromLatest ? from.default(null, 'latest') : from.default('earliest'))
    .option('--until <position>', 'stop before this position, or at the current end of the log if that comes first')
    .option('-k, --key <key>', 'only records with this key; \\xHH is any byte', bytes('--key'))
    .option('--grep <text>', 'only records with this text in the key, the value or a header value', bytes('--grep'))
    .option(
      '--filter <expression>',
      "only records for which this JavaScript expression is true, such as value.total > 100 && key == 'a'",
    )
    .addOption(
      new Option('--isolation <level>', 'whether to include records of open and aborted transactions')
        .choices(['read-uncommitted', 'read-committed'])
        .default(isFromLatest ? 'read-uncommitted' : 'read-committed'),
    )
    .addOption(progressOption())
}

export function progressOption(): Option {
  return new Option('--no-progress', 'do not show a status line on a terminal')
}
