import { type Command, Option } from 'commander'
import { duration, integerAtLeast } from '../flags/value-parsers.ts'

/** Adds the options shared by the live views. */
export function liveOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--interval <time>', 'the time between updates')
        .argParser(duration('--interval'))
        .default(2_000, '2s'),
    )
    .option('-n, --count <count>', 'print this many updates in sequence, then exit', integerAtLeast('--count', 1))
}
