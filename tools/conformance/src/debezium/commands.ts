import type { Command } from 'commander'
import type { RecordFlags, ReplayFlags } from './actions.ts'

const load = () => import('./actions.ts')

/** Adds the commands for Debezium's recordings. `fromHere` resolves a path argument against the user's directory. */
export function addDebeziumCommands(program: Command, fromHere: (path: string) => string): void {
  program
    .command('debezium')
    .argument('<folder>', 'a folder with recorded scenarios, such as postgres.jsonl')
    .option('--only <scenarios>', 'only scenarios whose name contains one of these comma-separated strings')
    .option('--database <name>', 'only the scenarios of one database, such as postgres or mongodb')
    .description("compare the CDC connectors with Debezium's recorded records; needs the database servers")
    .action(async (folder: string, options: ReplayFlags) => (await load()).replay(fromHere(folder), options))
  program
    .command('debezium-record')
    .argument('<file>', "scenarios to run; the file's name starts with the database's, and its records are replaced")
    .option('--debezium <version>', 'the release of Debezium', '2.7.4.Final')
    .option('--kafka <version>', 'the release of Kafka Connect', '3.9.1')
    .description('record what Debezium writes for each scenario; needs Java and Maven')
    .action(async (file: string, options: RecordFlags) => (await load()).record(fromHere(file), options))
  program
    .command('debezium-takeover')
    .argument('<database>', 'mysql or mariadb')
    .option('--debezium <version>', 'the release of Debezium', '2.7.4.Final')
    .option('--kafka <version>', 'the release of Kafka Connect', '3.9.1')
    .description('move a running connector from Debezium to Ottla and back; needs Java and Maven')
    .action(async (name: string, options: RecordFlags) => (await load()).takeOver(name, options))
}
