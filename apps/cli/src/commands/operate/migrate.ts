import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import type { CheckOptions } from '../../migrate/run-check.ts'
import type { FromZooKeeperOptions } from '../../migrate/run-from-zookeeper.ts'
import { outputOption } from '../../output/format.ts'

/** `ottla migrate`, the commands for replacing Kafka brokers with Ottla brokers. */
export function migrateCommand(): Command {
  const migrate = new Command('migrate').description('Migrate an Apache Kafka cluster to Ottla.')
  accessOptions(migrate.command('check'))
    .description(
      'Check whether the next broker can be migrated. Reports features in use that Ottla does not support and replicas that are out of sync; exits with 1 if there are any.',
    )
    .addOption(outputOption())
    .action(async (options: CheckOptions) => {
      const { check } = await import('../../migrate/run-check.ts')
      await check(options)
    })
  migrate
    .command('from-zookeeper')
    .description(
      'Convert stopped Kafka brokers from ZooKeeper to KRaft. Reads ZooKeeper without changing it, and leaves the records where they are; exits with 1 if there are obstacles.',
    )
    .argument('<server.properties...>', "Kafka's settings file of each broker on this machine")
    .option(
      '--write <path>',
      'the new settings file, or a directory for several; with --undo, a file for zookeeper-shell commands',
    )
    .option('--dry-run', 'report the plan and every obstacle, and change nothing')
    .option(
      '--controllers <voters>',
      'the brokers that also become controllers, as ID@HOST:PORT,...; needed if brokers are on other machines',
    )
    .option('--accept-losses', 'go on without the things that are reported as a loss')
    .option('--undo', 'return the log directories to Kafka with ZooKeeper')
    .option('--jaas-file <file>', "the brokers' JAAS file (default: the one in KAFKA_OPTS)")
    .option('--digest-file <file>', "a file with user:password for ZooKeeper's digest scheme")
    .addOption(outputOption())
    .action(async (files: string[], options: FromZooKeeperOptions) => {
      const { fromZooKeeper } = await import('../../migrate/run-from-zookeeper.ts')
      await fromZooKeeper(files, options)
    })
  return migrate
}
