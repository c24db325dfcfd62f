import { Command, Option } from 'commander'
import { type DumpFlags, MAX_BYTES_UNLIMITED, STRING_DECODER } from '../../dump-log/dump-flags.ts'
import { UsageError } from '../../errors/report.ts'
import { WITH_UNITS } from '../../flags/value-parsers.ts'

/** `ottla dump-log`, which has the flags and the text output of kafka-dump-log. */
export function dumpLogCommand({ size } = WITH_UNITS): Command {
  return new Command('dump-log')
    .description('Print the contents of log, index and snapshot files, and report corruption.')
    .requiredOption('--files <file,...>', 'files to dump, separated by commas', files)
    .option('--print-data-log', 'also print record keys and values; implied by any decoder')
    .option('--deep-iteration', 'also print records, without keys and values')
    .option('--skip-record-metadata', 'print only the key and value of each record')
    .option('--verify-index-only', 'verify indexes against their logs without printing them')
    .option('--index-sanity-check', 'run only the index check that a broker runs at startup')
    .option('--offsets-decoder', 'decode records of __consumer_offsets')
    .option('--transaction-log-decoder', 'decode records of __transaction_state')
    .option('--cluster-metadata-decoder', 'decode records of __cluster_metadata and its snapshots')
    .option('--share-group-state-decoder', 'decode records of __share_group_state')
    .option('--remote-log-metadata-decoder', 'decode records of __remote_log_metadata')
    .option('--key-decoder-class <class>', "one of Kafka's built-in decoders, for keys", STRING_DECODER)
    .option('--value-decoder-class <class>', "one of Kafka's built-in decoders, for values", STRING_DECODER)
    .option('--max-bytes <size>', 'read at most this many bytes of each log', size('--max-bytes'), MAX_BYTES_UNLIMITED)
    .option(
      '--max-message-size <size>',
      'accepted for compatibility and ignored',
      size('--max-message-size'),
      5 * 1024 * 1024,
    )
    .addOption(
      new Option(
        '-o, --output <format>',
        "text, table: the output of Kafka's tool; json, ndjson: one object per line; yaml: one document per object",
      )
        .choices(['text', 'table', 'json', 'ndjson', 'yaml'])
        .default('text'),
    )
    .addHelpText(
      'after',
      `
Files are opened read-only and may be in use by a broker. If a file is damaged, the exit code is 1 and standard error
reports the problem and its byte position.

Examples:
  ottla dump-log --files data/orders-0/00000000000000000000.log --print-data-log
  ottla dump-log --files data/orders-0/00000000000000000000.index,data/orders-0/00000000000000000000.timeindex
  ottla dump-log --files data/__cluster_metadata-0/00000000000000000000.log --cluster-metadata-decoder -o json`,
    )
    .action(async (flags: DumpFlags) => {
      // Imported lazily: the schemas of Kafka's internal records are large, and other commands do not need them.
      const { runDumpLog } = await import('../../dump-log/run-dump-log.ts')
      await runDumpLog(flags)
    })
}

function files(text: string, before: readonly string[] = []): string[] {
  const names = text.split(',').filter((name) => name !== '')
  if (names.length === 0) throw new UsageError('--files: no file given')
  return [...before, ...names]
}
