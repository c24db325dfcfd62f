import { type Command, Option } from 'commander'
import type { ReplayOptions } from './replay.ts'

/** Adds the command that replays ksqlDB's test cases. `fromHere` resolves a path against the user's directory. */
export function addSqlCommands(
  program: Command,
  fromHere: (path: string) => string,
  report: (holds: boolean) => void,
): void {
  program
    .command('sql')
    .argument('<folder>', "ksqlDB's test cases as .jsonl files, or the parent of a folder named cases")
    .description("replay ksqlDB's test cases with Ottla's SQL engine and server")
    .option('--file <name...>', 'only these files, without .jsonl; a trailing * matches any ending')
    .addOption(
      new Option('--kind <kind>', 'only cases without a broker, or only those with a server').choices([
        'query',
        'rest',
      ]),
    )
    .option('--area <area...>', 'only cases whose area contains one of these')
    .option('--only <name...>', 'only cases whose name contains one of these')
    .option('--details', 'print the statements and the difference of each case that does not agree')
    .option('--parallel <count>', 'how many processes run cases', Number, 1)
    .option('--timeout <seconds>', 'the time after which a case counts as hanging', Number, 60)
    .action(async (folder: string, options: ReplayOptions) => {
      report(await (await import('./replay.ts')).replaySql(fromHere(folder), options))
    })
  program.command('sql-worker', { hidden: true }).action(async () => (await import('./worker.ts')).serveCases())
}
