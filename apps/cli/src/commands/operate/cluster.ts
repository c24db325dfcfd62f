import { Command, Option } from 'commander'
import type { InitOptions } from '../../cluster/init/init-cluster.ts'
import { holdBalancer, showBalancer, switchBalancer } from '../../cluster/run-balancer.ts'
import { describeCluster, showHealth, unregisterBroker } from '../../cluster/run-cluster.ts'
import { decommissionBroker, drainBroker } from '../../cluster/run-drain.ts'
import { accessOptions } from '../../connection/cluster-access.ts'
import { integerAtLeast } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { confirmOptions } from '../../prompts/confirm.ts'

/** `ottla cluster init|describe|health|balancer|drain|decommission|unregister` */
export function clusterCommand(): Command {
  const cluster = new Command('cluster').description(
    "Show a cluster's brokers and health; balance, drain and remove brokers.",
  )
  const add = (name: string, description: string, isDefault = false) =>
    accessOptions(cluster.command(name, { isDefault }).description(description)).addOption(outputOption())

  add('describe', 'Show the cluster id and the brokers with their partition counts.', true).action(describeCluster)
  add(
    'health',
    'Check the controllers, brokers, disks and partitions; exits with 1 unless all are known to be healthy. Also list the connectors, syncs, queries, links and groups that do not work, and the open gaps.',
  )
    .option('--services', 'let that list affect the exit code, and add it to the JSON and YAML output')
    .option('--connect-url <url>', 'a Connect worker; defaults to OTTLA_CONNECT_URL or the profile')
    .option('--sql-url <url>', 'a SQL server; defaults to OTTLA_SQL_URL or the profile')
    .option('--tables-url <url>', 'a table server; defaults to OTTLA_TABLES_URL or the profile')
    .option('--user <user:password>', 'the login for these servers')
    .option('--token <token>', 'a bearer token instead')
    .action(showHealth)
  rejectUnknownCommands(cluster)
  addInit(cluster)
  addBalancer(cluster)
  confirmOptions(add('drain', 'Move all replicas away from a broker, and show the progress. Repeat it to resume.'))
    .argument('<broker>', 'the broker id', integerAtLeast('the broker'))
    .option('--no-wait', 'start the drain and exit')
    .option('--cancel', 'end the drain, so that the broker may receive replicas again')
    .action(drainBroker)
  confirmOptions(add('decommission', 'Drain a broker, wait until you stop it, and unregister it. Repeat it to resume.'))
    .argument('<broker>', 'the broker id', integerAtLeast('the broker'))
    .action(decommissionBroker)
  confirmOptions(add('unregister', 'Permanently remove a stopped broker from the cluster.'))
    .argument('<broker>', 'the broker id', integerAtLeast('the broker'))
    .action(unregisterBroker)
  return cluster
}

function addInit(cluster: Command): void {
  cluster
    .command('init')
    .description(
      'Write the settings, certificates and secrets of a secured cluster. Repeat it with a further host to add a node. It contacts no host.',
    )
    .argument('[hosts...]', 'three or more, each as HOST[:PORT][/RACK]; a node also uses the three ports after its own')
    .option('-d, --directory <path>', 'where to write the files', 'cluster')
    .option(
      '--store <url>',
      'a bucket or shared directory for tiered storage and snapshots, such as s3://bucket/prefix',
    )
    .addOption(
      new Option(
        '--layout <name>',
        'where the nodes find their files; by default systemd, and in-place for loopback hosts',
      ).choices(['systemd', 'container', 'in-place']),
    )
    .option('--ca-cert <file>', 'the certificate of your own authority with its issuers, in PEM')
    .option('--ca-key <file>', 'its unencrypted key, which is not copied')
    .option('--days <count>', "how long the nodes' certificates last", integerAtLeast('--days', 1), 365)
    .option('--renew', 'issue new certificates for all nodes, and keep the old ones in replaced/')
    .addOption(outputOption())
    .action(async (hosts: string[], options: InitOptions) =>
      (await import('../../cluster/init/init-cluster.ts')).initCluster(hosts, options),
    )
}

function addBalancer(cluster: Command): void {
  const balancer = cluster.command('balancer').description("Show and control the controller's balancer.")
  const add = (name: string, description: string, isDefault = false) =>
    accessOptions(balancer.command(name, { isDefault }).description(description)).addOption(outputOption())

  rejectUnknownCommands(balancer)
  add('status', 'Show the moves in flight, the drains, and what the balancer waits for.', true).action(showBalancer)
  add('enable', 'Keep the cluster balanced, and replace dead brokers.').action((options) =>
    switchBalancer(true, options),
  )
  add('disable', 'Stop balancing. Moves in flight and drains continue.').action((options) =>
    switchBalancer(false, options),
  )
  add('pause', "Cancel the balancer's moves in flight, and start none until resume.")
    .alias('cancel')
    .action((options) => holdBalancer(true, options))
  add('resume', 'Continue after a pause.').action((options) => holdBalancer(false, options))
}

/** Commander would pass a mistyped command to the default command as an argument, and report too many arguments. */
function rejectUnknownCommands(parent: Command): void {
  parent.hook('preSubcommand', (_, chosen) => {
    const [word] = parent.args
    if (word === undefined || word.startsWith('-') || [chosen.name(), ...chosen.aliases()].includes(word)) return
    const names = parent.commands.map((command) => command.name()).join(', ')
    parent.error(`error: unknown command '${word}'; the commands are ${names}`)
  })
}
