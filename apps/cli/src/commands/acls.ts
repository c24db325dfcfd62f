import { Command } from 'commander'
import { accessOptions, BY_CONTROLLER } from '../connection/cluster-access.ts'
import { several } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { confirmOptions } from '../prompts/confirm.ts'
import type { AclsOptions } from '../security/run-acls.ts'

type Actions = typeof import('../security/run-acls.ts')

const PRINCIPAL = ['<principal>', 'such as User:ann; a name without a type is a User, and * is every user'] as const
export const OPERATION = [
  '--operation <name>',
  'read, write, describe, all, ...; may be given several times',
  several,
] as const
const PREFIXED = ['--prefixed', 'the names are prefixes'] as const

/** `ottla acls list|allow|deny|producer|consumer|streams|remove|why` */
export function aclsCommand(): Command {
  const acls = new Command('acls').description('Show and change who may do what, and explain decisions.')
  const add = (name: string, description: string) =>
    accessOptions(acls.command(name).description(description)).option(...BY_CONTROLLER)
  const writing = (name: keyof Actions, description: string) =>
    confirmOptions(add(name, description))
      .argument(...PRINCIPAL)
      .option('--host <address>', 'only from this IP address; may be given several times', several)
      .option('--remove', 'remove these rules again')
      .addOption(outputOption())
      .action(run(name))

  filterOptions(add('list', 'List rules: all, or those that apply to a resource.'))
    .addOption(outputOption())
    .action(run('list'))
  for (const permission of ['allow', 'deny'] as const) {
    resourceOptions(writing(permission, `Add rules that ${permission} operations on resources.`))
      .requiredOption(...OPERATION)
      .option(...PREFIXED)
  }
  writing('producer', 'Add the rules that a producer needs.')
    .requiredOption('--topic <name>', 'a topic that it writes; may be given several times', several)
    .option('--transactional-id <id>', 'its transactional id', several)
    .option('--create', 'it may also create these topics')
    .option(...PREFIXED)
  writing('consumer', 'Add the rules that a consumer needs.')
    .requiredOption('--topic <name>', 'a topic that it reads; may be given several times', several)
    .option('--group <id>', 'its group', several)
    .option(...PREFIXED)
  writing('streams', 'Add the rules that a Streams application needs, with its internal topics and transactions.')
    .requiredOption('--application-id <id>', 'its application.id')
    .requiredOption('--input-topic <name>', 'a topic that it reads; may be given several times', several)
    .option('--output-topic <name>', 'a topic that it writes; may be given several times', several)
  filterOptions(confirmOptions(add('remove', 'Remove the rules of a principal, or those that name a resource.')))
    .option(...PREFIXED)
    .addOption(outputOption())
    .action(run('remove'))
  resourceOptions(add('why', 'Show what a principal may do to a resource, and which rule decides.'))
    .argument('[principal]', 'by default every principal that has a rule for the resource')
    .option(...OPERATION)
    .option('--host <address>', 'the address of the client; by default each that a rule names, and any other', several)
    .option('--super-users <list>', "super.users of the brokers, which Apache Kafka's do not reveal")
    .option('--allow-if-no-acl', 'the same for allow.everyone.if.no.acl.found=true')
    .addOption(outputOption())
    .action(run('why'))
  return acls.addHelpText(
    'after',
    `
Examples:
  ottla acls producer ann --topic orders
  ottla acls consumer billing --topic orders --group billing
  ottla acls streams counter --application-id counter --input-topic words --output-topic totals
  ottla acls deny '*' --operation delete --topic prod. --prefixed
  ottla acls why ann --topic orders`,
  )
}

export function resourceOptions(command: Command): Command {
  return command
    .option('--topic <name>', 'a topic, or * for all', several)
    .option('--group <id>', 'a group, or * for all', several)
    .option('--cluster', 'the cluster')
    .option('--transactional-id <id>', 'a transactional id, or * for all', several)
    .option('--delegation-token <id>', 'a delegation token, or * for all', several)
    .option('--user-principal <principal>', 'the owner of delegation tokens', several)
}

function filterOptions(command: Command): Command {
  return resourceOptions(command).argument('[principal]', 'only the rules that name this principal')
}

function run(action: keyof Actions) {
  return async (principal: string | undefined, options: AclsOptions) =>
    (await import('../security/run-acls.ts'))[action](principal!, options)
}
