import { type Command, Option } from 'commander'
import { duration, wholeNumber } from '../flags/value-parsers.ts'

/** Adds the options of the views that are drawn again and again. */
export function liveOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--interval <time>', 'between updates').argParser(duration('--interval')).default(2_000, '2s'),
    )
    .option('-n, --count <count>', 'print so many updates one below the other, and end', wholeNumber('--count', 1))
}
