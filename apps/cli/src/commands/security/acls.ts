import { Command } from 'commander'
import { accessOptions, BY_CONTROLLER } from '../../connection/cluster-access.ts'
import { collectValues } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { confirmOptions } from '../../prompts/confirm.ts'
import type { AclsOptions } from '../../security/run-acls.ts'

type Actions = typeof import('../../security/run-acls.ts')

const PRINCIPAL = ['<principal>', 'for example User:ann; the type defaults to User, and * matches every user'] as const
export const OPERATION = [
  '--operation <name>',
  'read, write, describe, all, ...; can be repeated',
  collectValues,
] as const
const PREFIXED = ['--prefixed', 'treat resource names as prefixes'] as const

/** `ottla acls list|allow|deny|producer|consumer|streams|team|services|remove|why` */
export function aclsCommand(): Command {
  const acls = new Command('acls').description('Manage ACLs and explain authorization decisions.')
  const add = (name: string, description: string) =>
    accessOptions(acls.command(name).description(description)).option(...BY_CONTROLLER)
  const writing = (name: keyof Actions, description: string) =>
    confirmOptions(add(name, description))
      .argument(...PRINCIPAL)
      .option(
        '--host <address>',
        'apply only to clients at this IP address or in this CIDR range; can be repeated',
        collectValues,
      )
      .option('--remove', 'remove these ACLs instead of adding them')
      .addOption(outputOption())
      .action(run(name))

  filterOptions(add('list', 'List all ACLs, or the ACLs that apply to a resource.'))
    .addOption(outputOption())
    .action(run('list'))
  for (const permission of ['allow', 'deny'] as const) {
    resourceOptions(writing(permission, `Add ACLs that ${permission} operations on resources.`))
      .requiredOption(...OPERATION)
      .option(...PREFIXED)
  }
  writing('producer', 'Add the ACLs that a producer needs.')
    .requiredOption('--topic <name>', 'a topic that the producer writes to; can be repeated', collectValues)
    .option('--transactional-id <id>', "the producer's transactional id", collectValues)
    .option('--create', 'also allow creating these topics')
    .option(...PREFIXED)
  writing('consumer', 'Add the ACLs that a consumer needs.')
    .requiredOption('--topic <name>', 'a topic that the consumer reads; can be repeated', collectValues)
    .option('--group <id>', "the consumer's group", collectValues)
    .option(...PREFIXED)
  writing('streams', 'Add the ACLs that a Streams application needs, including for internal topics and transactions.')
    .requiredOption('--application-id <id>', 'the application.id setting')
    .requiredOption('--input-topic <name>', 'a topic that the application reads; can be repeated', collectValues)
    .option('--output-topic <name>', 'a topic that the application writes to; can be repeated', collectValues)
  writing(
    'team',
    'Give a team all permissions on the names with its prefix, also in the services and tools.',
  ).requiredOption('--prefix <prefix>', "the start of the team's names, such as shop.; can be repeated", collectValues)
  writing(
    'services',
    'Add the ACLs that the registry, Connect, the SQL server and the table server need to serve teams.',
  )
    .requiredOption('--prefix <prefix>', "a team's prefix; can be repeated", collectValues)
    .option('--sql-service-id <id>', "the SQL server's ksql.service.id (default: default_)")
  filterOptions(confirmOptions(add('remove', 'Remove the ACLs of a principal or a resource.')))
    .option(...PREFIXED)
    .addOption(outputOption())
    .action(run('remove'))
  resourceOptions(
    add('why', 'Show which operations a principal may perform on a resource, and which ACL decides each.'),
  )
    .argument('[principal]', 'defaults to every principal that has an ACL for the resource')
    .option(...OPERATION)
    .option(
      '--host <address>',
      "the client's address; defaults to each address named in an ACL, plus any other address",
      collectValues,
    )
    .option('--super-users <list>', "the brokers' super.users setting, which Apache Kafka brokers do not expose")
    .option('--allow-if-no-acl', 'assume allow.everyone.if.no.acl.found=true, which Apache Kafka brokers do not expose')
    .addOption(outputOption())
    .action(run('why'))
  return acls.addHelpText(
    'after',
    `
Examples:
  ottla acls producer ann --topic orders
  ottla acls consumer billing --topic orders --group billing
  ottla acls streams counter --application-id counter --input-topic words --output-topic totals
  ottla acls team shop --prefix shop.
  ottla acls deny '*' --operation delete --topic prod. --prefixed
  ottla acls why ann --topic orders`,
  )
}

export function resourceOptions(command: Command): Command {
  return command
    .option('--topic <name>', 'a topic, or * for all', collectValues)
    .option('--group <id>', 'a group, or * for all', collectValues)
    .option('--cluster', 'the cluster')
    .option('--transactional-id <id>', 'a transactional id, or * for all', collectValues)
    .option('--delegation-token <id>', 'a delegation token, or * for all', collectValues)
    .option('--user-principal <principal>', 'the owner of delegation tokens', collectValues)
}

function filterOptions(command: Command): Command {
  return resourceOptions(command).argument('[principal]', 'only ACLs for this principal')
}

function run(action: keyof Actions) {
  return async (principal: string | undefined, options: AclsOptions) =>
    (await import('../../security/run-acls.ts'))[action](principal!, options)
}
