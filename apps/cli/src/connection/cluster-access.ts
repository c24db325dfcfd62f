import { LOCAL_BROKER } from '@ottla/app-kit/cluster-access'
import { type Command, Option } from 'commander'

export { type ClusterAccess, connectionSettings, LOCAL_BROKER, withClient } from '@ottla/app-kit/cluster-access'

export const BY_CONTROLLER = ['--bootstrap-controller <host:port>', 'ask the controllers and not a broker'] as const

/** Adds the options that say which cluster is meant, and how to get in. */
export function accessOptions(command: Command): Command {
  const server = new Option('-b, --bootstrap-server <host:port>', 'brokers to connect to, separated by commas')
  const config = new Option('--command-config <file>', "encryption and login, in a file as Java's clients have it")
  return command
    .addOption(server.env('OTTLA_BOOTSTRAP_SERVER').default(null, LOCAL_BROKER))
    .addOption(config.env('OTTLA_COMMAND_CONFIG'))
}
