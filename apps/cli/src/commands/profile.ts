import { Command } from 'commander'
import { assignments } from '../flags/value-parsers.ts'
import { outputOption } from '../output/format.ts'
import { createProfile, deleteProfile, listProfiles, showProfile, useProfile } from '../profile/run-profile.ts'
import { confirmOptions } from '../prompts/confirm.ts'

/** `ottla profile create|list|show|use|delete` */
export function profileCommand(): Command {
  const profile = new Command('profile').description('Save addresses and logins of clusters by name.')
  const add = (name: string, description: string) =>
    profile.command(name).description(description).addOption(outputOption())

  add('create', 'Save a profile in a file that only you can read.')
    .argument('<name>')
    .option('-b, --bootstrap-server <host:port>', 'brokers to connect to, separated by commas')
    .option('--from <file>', "take the settings of a client.properties, of kcat's kcat.conf or of rpk's rpk.yaml")
    .option('--rpk-profile <name>', 'this profile of the rpk.yaml, and not its current one')
    .option('--registry <url>', 'the schema registry of the cluster')
    .option('--set <name=value>', 'a setting of the client; may be given several times', assignments('--set'))
    .option('--use', 'make it the current profile')
    .option('-y, --yes', 'replace a profile of that name without asking')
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
    .argument('[profile]', 'the current one by default')
    .action(showProfile)
  add('use', 'Choose the profile for commands that name no address.')
    .argument('[profile]')
    .option('--none', 'use no profile')
    .action(useProfile)
  confirmOptions(add('delete', 'Delete a profile.')).argument('<profile>').action(deleteProfile)
  return profile
}
