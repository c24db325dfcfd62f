import { type Command, Option } from 'commander'
import { progressOption } from '../consume/read-options.ts'
import { integerAtLeast, positiveNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'

/** Adds the producer options shared by `produce` and `import`. */
export function writeOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--repartition', 'ignore the partitions in the input, and partition records by key').conflicts(
        'partition',
      ),
    )
    .addOption(acksOption())
    .addOption(compressionOption())
    .addOption(rateOption())
    .option(
      '--batch-size <count>',
      'the number of records passed to the producer at once',
      integerAtLeast('--batch-size', 1),
      1000,
    )
    .addOption(progressOption())
    .addOption(outputOption())
}

export function acksOption(): Option {
  return new Option('--acks <acks>', 'the acknowledgements required for a write')
    .choices(['0', '1', 'all'])
    .default('all')
}

export function compressionOption(): Option {
  return new Option('-z, --compression <codec>').choices(['none', 'gzip', 'snappy', 'lz4', 'zstd']).default('none')
}

export function rateOption(): Option {
  return new Option('--rate <count>', 'send at most this many records per second').argParser(positiveNumber('--rate'))
}
