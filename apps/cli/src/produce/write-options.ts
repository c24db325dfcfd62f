import { type Command, Option } from 'commander'
import { progressOption } from '../consume/read-options.ts'
import { positiveNumber, wholeNumber } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'

/** Adds the options that say how records are written. `produce` and `import` share them. */
export function writeOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--repartition', 'ignore the partitions in the input, and place records by their keys').conflicts(
        'partition',
      ),
    )
    .addOption(acksOption())
    .addOption(compressionOption())
    .addOption(rateOption())
    .option('--batch-size <count>', 'records handed to the producer together', wholeNumber('--batch-size', 1), 1000)
    .addOption(progressOption())
    .addOption(outputOption())
}

export function acksOption(): Option {
  return new Option('--acks <acks>', 'who must have a record before it counts')
    .choices(['0', '1', 'all'])
    .default('all')
}

export function compressionOption(): Option {
  return new Option('-z, --compression <codec>').choices(['none', 'gzip', 'snappy', 'lz4', 'zstd']).default('none')
}

export function rateOption(): Option {
  return new Option('--rate <count>', 'at most so many records in a second').argParser(positiveNumber('--rate'))
}
