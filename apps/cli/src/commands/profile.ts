import { Command } from 'commander'
import { assignments } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { createProfile, deleteProfile, listProfiles, showProfile, useProfile } from '../profile/run-profile.ts'
import { confirmOptions } from '../prompts/confirm.ts'

/** `ottla profile create|list|show|use|delete` */
export function profileCommand(): Command {
  const profile = new Command('profile').description(
    'Save the addresses and credentials of clusters as named profiles.',
  )
  const add = (name: string, description: string) =>
    profile.command(name).description(description).addOption(outputOption())

  add('create', 'Save a profile in a file that only you can read.')
    .argument('<name>')
    .option('-b, --bootstrap-server <host:port>', 'brokers to connect to, separated by commas')
    .option('--from <file>', 'import the settings from a client.properties, kcat.conf or rpk.yaml file')
    .option('--rpk-profile <name>', 'import this profile from rpk.yaml instead of its current profile')
    .option('--registry <url>', "the cluster's schema registry")
    .option('--connect <url>', "the cluster's Connect REST API; --set connect.user.info=user:password adds a login")
    .option('--sql <url>', "the cluster's SQL server; --set sql.user.info=user:password adds a login")
    .option('--tables <url>', "the cluster's table server; --set tables.user.info=user:password adds a login")
    .option('--set <name=value>', 'a client setting; can be repeated', assignments('--set'))
    .option('--use', 'make it the current profile')
    .option('-y, --yes', 'overwrite an existing profile without asking')
    .addHelpText(
      'after',
      `
Examples:
  ottla profile create staging -b kafka.staging.example:9092 --use
  ottla profile create prod --from client.properties
  ottla profile create prod -b kafka.example:9093 --set security.protocol=SASL_SSL \\
    --set sasl.mechanism=SCRAM-SHA-512 --set sasl.username=admin       asks for the password`,
    )
    .action(createProfile)
  add('list', 'List the profiles.').action(listProfiles)
  add('show', 'Show the settings of a profile, without its secrets.')
    .argument('[profile]', 'defaults to the current profile')
    .action(showProfile)
  add('use', 'Set the profile that commands use when no address is given.')
    .argument('[profile]')
    .option('--none', 'use no profile')
    .action(useProfile)
  confirmOptions(add('delete', 'Delete a profile.')).argument('<profile>').action(deleteProfile)
  return profile
}
