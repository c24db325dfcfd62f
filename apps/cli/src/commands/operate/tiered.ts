import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { assignments, collectValues, duration, integerAtLeast, settings } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { confirmOptions } from '../../prompts/confirm.ts'
import type { RestoreOptions } from '../../tiered/restore.ts'
import type { RestoreClusterOptions } from '../../tiered/restore-cluster.ts'
import type { StatusOptions } from '../../tiered/status.ts'
import type { ListOptions } from '../../tiered/stored-topics.ts'
import type { VerifyOptions } from '../../tiered/verify.ts'

/** `ottla tiered status|verify|list|restore|restore-cluster` */
export function tieredCommand(): Command {
  const tiered = new Command('tiered').description('Inspect tiered storage, and restore topics or a cluster from it.')

  accessOptions(tiered.command('status'))
    .description('Show the local and remote size, the copy lag and the errors of each tiered topic.')
    .option('--topic <topic>', 'only this topic; can be repeated', collectValues)
    .addOption(outputOption())
    .action(async (options: StatusOptions) => (await import('../../tiered/status.ts')).showStatus(options))

  storeOptions(accessOptions(tiered.command('verify')))
    .description(
      "Compare the store with the cluster's metadata. Reports missing, corrupt and orphan objects and gaps in the offsets; exits with 1 if there are any. Changes nothing.",
    )
    .option('--topic <topic>', 'only this topic')
    .option('--deep', 'download every segment, and check its batches and indexes')
    .addOption(outputOption())
    .action(async (options: VerifyOptions) => (await import('../../tiered/verify.ts')).verify(options))

  storeOptions(tiered.command('list'))
    .description('List the topics in the store. This needs no cluster.')
    .addOption(outputOption())
    .action(async (options: ListOptions) => (await import('../../tiered/stored-topics.ts')).listStoredTopics(options))

  restoreOptions(tiered.command('restore'))
    .description(
      'Bring a topic of a lost cluster back from the store, with its offsets and settings. The new cluster must use the same store. Without --take-over, the topic changes nothing there.',
    )
    .argument('<topic>', 'the name of the topic')
    .option('--topic-id <id>', 'the id of the topic, if the store has several topics of this name')
    .option(
      '--replication-factor <count>',
      "the number of replicas; by default the broker's setting",
      integerAtLeast('--replication-factor', 1),
    )
    .option(
      '--partitions <count>',
      'the number of partitions, if it is more than the store shows',
      integerAtLeast('--partitions', 1),
    )
    .option(
      '--config <name=value>',
      'a topic setting that replaces the saved one; can be repeated',
      settings('--config'),
    )
    .action(async (topic: string, options: RestoreOptions) =>
      (await import('../../tiered/restore.ts')).restore(topic, options),
    )

  restoreOptions(tiered.command('restore-cluster'))
    .description(
      'Rebuild a lost cluster in an empty one that uses the same store: topics, tiered records, settings, ACLs, users, quotas, group offsets and schemas.',
    )
    .option('--snapshot <id>', 'the snapshot, if the store has those of several clusters')
    .option(
      '--keep-offsets <group>',
      "give this group its last saved offsets, even if it then skips input whose results were lost; can be repeated, and '*' means all",
      collectValues,
    )
    .option(
      '--replication-factor <count>',
      'the number of replicas of every topic; by default the saved ones',
      integerAtLeast('--replication-factor', 1),
    )
    .action(async (options: RestoreClusterOptions) =>
      (await import('../../tiered/restore-cluster.ts')).restoreCluster(options),
    )
  return tiered
}

function restoreOptions(command: Command): Command {
  return confirmOptions(storeOptions(accessOptions(command)))
    .option('--take-over', 'let restored topics copy and delete segments; the old cluster must never run again')
    .option('--allow-gaps', 'restore even if segments are missing or corrupt; consumers skip their offsets')
    .option('--timeout <duration>', 'how long to wait for the brokers; by default 10m', duration('--timeout'))
    .addOption(outputOption())
}

function storeOptions(command: Command): Command {
  return command
    .option('--url <url>', "the store, as in the broker's remote.log.storage.url")
    .option('--server-config <file>', "a broker's properties file, from which the store's settings are read")
    .option(
      '--override <name=value>',
      'a setting of the store, such as rsm.config.key.prefix=a/; can be repeated',
      assignments('--override'),
    )
}
